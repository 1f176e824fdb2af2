// Flags: -lpng
#include <png.h>

int main() {
  png_image image = {};
  image.version = PNG_IMAGE_VERSION;
  image.width = image.height = 1;
  unsigned char pixel = 7, file[200];
  png_alloc_size_t size = sizeof file;
  if (!png_image_write_to_memory(&image, file, &size, 0, &pixel, 0, nullptr)) return 1;
  pixel = 0;
  if (!png_image_begin_read_from_memory(&image, file, size)) return 1;
  return png_image_finish_read(&image, nullptr, &pixel, 0, nullptr) && pixel == 7 ? 0 : 1;
}
