// Starts as psql does: it prints lines, and then changes the terminal's settings and prompts. The
// first lines are as wide as the terminal, and more than it has rows for.
#include <stdio.h>
#include <sys/ioctl.h>
#include <termios.h>
#include <unistd.h>

int main(void) {
  struct winsize size;
  if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) != 0) return 1;
  for (int row = 0; row < 2 * size.ws_row; ++row) printf("%0*d|\n", size.ws_col - 1, row);
  printf("psql (15)\nType \"help\" for help.\n\n");

  struct termios settings;
  if (tcgetattr(STDIN_FILENO, &settings) != 0) return 1;
  settings.c_lflag &= ~(tcflag_t)(ICANON | ECHO);
  settings.c_oflag &= ~(tcflag_t)OPOST;
  if (tcsetattr(STDIN_FILENO, TCSADRAIN, &settings) != 0) return 1;
  // A full-screen program moves the cursor down with a bare line feed.
  printf("postgres=#\ndown");
  fflush(stdout);
  return getchar() == EOF;
}
