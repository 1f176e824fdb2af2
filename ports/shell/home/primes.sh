#!/bin/sh
# Prints the primes up to a limit.
seq 2 "$1" | factor | awk 'NF == 2 { print $2 }'
