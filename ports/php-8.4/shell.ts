/** A program like `php -a`, which needs the extension readline. Statements run in the global scope. */
export const SHELL = String.raw`
final class BacktabInterrupt extends Error {}

function backtab_statements(): ?string {
  for ($code = '';;) {
    fwrite(STDOUT, $code === '' ? 'php > ' : '... > ');
    // Unlike fgets, this returns for a signal.
    [$streams, $none] = [[STDIN], null];
    @stream_select($streams, $none, $none, null);
    $line = fgets(STDIN);
    if ($line === false || preg_match('/^(exit|quit)$/', trim($code . $line))) return null;
    $code .= $code === '' ? preg_replace('/^<\?php\b/', '', $line) : $line;
    try {
      @token_get_all("<?php $code", TOKEN_PARSE);
      return $code;
    } catch (ParseError $error) {
      $tokens = @PhpToken::tokenize("<?php $code");
      $isOpen = preg_match('/unexpected end of file|^Un(closed|terminated)(?!.*match)/', $error->getMessage());
      if (!$isOpen && !end($tokens)->is(T_ENCAPSED_AND_WHITESPACE)) throw $error;
    }
  }
}

function backtab_output(string $text, int $phase): string {
  static $isInLine = false;
  if ($text !== '') $isInLine = $text[-1] !== "\n";
  if (!($phase & PHP_OUTPUT_HANDLER_FLUSH) || !$isInLine) return $text;
  $isInLine = false;
  return "$text\n";
}

pcntl_async_signals(true);
pcntl_signal(SIGINT, fn () => throw new BacktabInterrupt(), false);
ob_start('backtab_output', 1);
echo 'PHP ', PHP_VERSION, ". End each statement with a semicolon.\n";
for (;;) {
  try {
    // Each prompt begins a line, unless the user is buffering output.
    if (ob_get_level() === 1) ob_flush();
    eval(backtab_statements() ?? 'exit;');
  } catch (BacktabInterrupt) {
    echo "^C\n";
  } catch (Throwable $backtab_error) {
    echo 'Uncaught ', $backtab_error::class, ': ', $backtab_error->getMessage(), "\n";
  }
}`;
