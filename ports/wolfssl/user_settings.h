// The features of wolfSSL that are built. A program has to see the same ones, by defining
// WOLFSSL_USER_SETTINGS.

#pragma once

// The platform.
#define HAVE_THREAD_LS
#define ERROR_QUEUE_PER_THREAD
#define WOLFSSL_GETRANDOM
#define WOLFSSL_IGNORE_FILE_WARN

// OpenSSL's API, as MariaDB uses it. A function that is not implemented fails to link.
#define OPENSSL_ALL
#define OPENSSL_EXTRA
#define WOLFSSL_MYSQL_COMPATIBLE
#define NO_WOLFSSL_STUB
#define NO_OLD_TIMEVAL_NAME

// TLS 1.2 and 1.3.
#define WOLFSSL_TLS13
#define NO_OLD_TLS
#define HAVE_TLS_EXTENSIONS
#define HAVE_SUPPORTED_CURVES
#define HAVE_EXTENDED_MASTER
#define HAVE_ENCRYPT_THEN_MAC
#define HAVE_SERVER_RENEGOTIATION_INFO
#define WOLFSSL_STATIC_RSA

// Certificates.
#define HAVE_CRL
#define KEEP_OUR_CERT
#define WOLFSSL_ALT_CERT_CHAINS
#define WOLFSSL_CERT_EXT
#define WOLFSSL_CERT_GEN
#define WOLFSSL_IP_ALT_NAME
#define WOLFSSL_KEY_GEN

// Public keys.
#define WOLFSSL_SP_MATH_ALL
#define WOLFSSL_HAVE_SP_ECC
#define SP_WORD_SIZE 32
#define HAVE_ECC
#define ECC_TIMING_RESISTANT
#define HAVE_CURVE25519
#define HAVE_ED25519
#define HAVE_FFDHE_2048
#define WC_RSA_BLINDING
#define WC_RSA_PSS

// Ciphers and hashes.
#define HAVE_AES_ECB
#define HAVE_AESGCM
#define GCM_TABLE_4BIT
#define WOLFSSL_AES_COUNTER
#define WOLFSSL_AES_DIRECT
#define HAVE_CHACHA
#define HAVE_POLY1305
#define HAVE_ONE_TIME_AUTH
#define HAVE_HKDF
#define WOLFSSL_SHA224
#define WOLFSSL_SHA384
#define WOLFSSL_SHA512
#define NO_DSA
#define NO_MD4
#define NO_PSK
#define NO_RC4
