# Try `make -j`, and `make clean`.
limits := 100 1000 10000

summary.txt: $(limits:%=primes-%.txt)
	wc -l $^ | tee $@

primes-%.txt: primes.sh
	./primes.sh $* >$@

clean:
	rm -f summary.txt primes-*.txt
