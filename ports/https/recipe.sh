port mbedtls
for each in get serve; do
  compile "$gallery/https/$each.cc" -lmbedtls -lmbedx509 -lmbedcrypto -o "https-$each.wasm"
done
# A self-signed certificate for the node named "server" of cluster.json. Its key protects nothing.
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 3650 \
  -subj /CN=server -addext subjectAltName=DNS:server -keyout https-key.pem -out https-certificate.pem
chmod a+r https-key.pem
finish https-get.wasm https-serve.wasm https-key.pem https-certificate.pem
