#include <errno.h>
#include <stdio.h>

static void PushBackMuch(void) {
  FILE *const file = tmpfile();
  fputs("end", file);
  fseek(file, 0, SEEK_SET);
  int sum = 0;
  for (int i = 0; i < 5000; ++i) sum += ungetc('a' + i % 26, file) == EOF;
  for (int character; (character = getc(file)) != EOF;) sum = (sum * 31 + character) % 1000003;
  printf("%d\n", sum);
  fclose(file);
}

static void WriteAfterReading(void) {
  FILE *const file = tmpfile();
  char line[16] = "";
  fputs("abcdef", file);
  fseek(file, 0, SEEK_SET);
  getc(file);
  fputs("XY", file);  // NOLINT(clang-analyzer-unix.Stream)
  fseek(file, 0, SEEK_SET);
  puts(fgets(line, sizeof line, file));
  fclose(file);
}

static void Overfill(void) {
  char memory[4];
  FILE *const file = fmemopen(memory, sizeof memory, "w");
  fputs("too much", file);
  printf("%d\n", fflush(file));
  fclose(file);
}

static void Append(void) {
  FILE *file = fopen("log", "w");
  if (!file) return;
  fputs("12345", file);
  fclose(file);
  file = fopen("log", "a");
  if (!file) return;
  printf("%ld ", ftell(file));
  errno = 0;
  printf("%d\n", getc(file) == EOF && errno == EBADF);
  fclose(file);
}

int main(void) {
  Append();
  PushBackMuch();
  WriteAfterReading();
  Overfill();
  printf("kept ");
  setvbuf(stdout, NULL, _IONBF, 0);
  printf("%d\n", 1);
}
