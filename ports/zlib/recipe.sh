about='Deflate and gzip compression'
tools=bzip2=bzip2
build() {
  configure --static
  make install
}
