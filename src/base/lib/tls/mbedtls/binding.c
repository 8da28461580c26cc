// Exposes Mbed TLS to session.ts. Imports refer to the session whose export is running.

#include <mbedtls/error.h>
#include <mbedtls/psa_util.h>
#include <mbedtls/ssl.h>
#include <stdlib.h>
#include <string.h>

#define IMPORT(name) __attribute__((import_module("host"), import_name(#name)))
#define EXPORT(name) __attribute__((export_name(#name)))
#define RANDOM mbedtls_psa_get_random, MBEDTLS_PSA_RANDOM_STATE

IMPORT(now) double host_now(void);
IMPORT(realDate) double host_real_date(void);
IMPORT(random) void host_random(unsigned char *bytes, size_t length);
IMPORT(send) int host_send(void *unused, const unsigned char *bytes, size_t length);
IMPORT(receive) int host_receive(void *unused, unsigned char *bytes, size_t length);
IMPORT(selectKeyPair) int host_select_key_pair(const unsigned char *server_name, size_t length);
IMPORT(report) void host_report(const char *field, const void *value, size_t length);

typedef struct {
  mbedtls_ssl_context ssl; // first, so that callbacks can cast it to the session
  mbedtls_ssl_config config;
  mbedtls_x509_crt ca, certificate;
  mbedtls_pk_context key;
  char *expected_name;
  char *alpn[9];
} session;

long long binding_time(long long *unused) { return host_now() / 1000; }
mbedtls_ms_time_t mbedtls_ms_time(void) { return host_now(); }

psa_status_t mbedtls_psa_external_get_random(mbedtls_psa_external_random_context_t *unused, uint8_t *bytes, size_t size,
                                             size_t *length) {
  host_random(bytes, *length = size);
  return PSA_SUCCESS;
}

EXPORT(create) session *create(void) {
  session *s = psa_crypto_init() ? NULL : calloc(1, sizeof *s);
  if (!s) return NULL;
  mbedtls_ssl_init(&s->ssl);
  mbedtls_ssl_config_init(&s->config);
  mbedtls_x509_crt_init(&s->ca);
  mbedtls_x509_crt_init(&s->certificate);
  mbedtls_pk_init(&s->key);
  return s;
}

EXPORT(destroy) void destroy(session *s) {
  mbedtls_ssl_free(&s->ssl);
  mbedtls_ssl_config_free(&s->config);
  mbedtls_x509_crt_free(&s->ca);
  mbedtls_x509_crt_free(&s->certificate);
  mbedtls_pk_free(&s->key);
  for (char **protocol = s->alpn; *protocol; protocol++) free(*protocol);
  free(s->expected_name);
  free(s);
}

// A bundle may include certificates that cannot be parsed: the result is then their number.
EXPORT(setCa) int set_ca(session *s, const char *pem) {
  return mbedtls_x509_crt_parse(&s->ca, (const unsigned char *)pem, strlen(pem) + 1);
}

EXPORT(setCertificate) int set_certificate(session *s, const char *pem) {
  int result = mbedtls_x509_crt_parse(&s->certificate, (const unsigned char *)pem, strlen(pem) + 1);
  return result > 0 ? MBEDTLS_ERR_X509_INVALID_FORMAT : result;
}

EXPORT(setKey) int set_key(session *s, const char *pem) {
  return mbedtls_pk_parse_key(&s->key, (const unsigned char *)pem, strlen(pem) + 1, NULL, 0, RANDOM);
}

EXPORT(checkKeyPair) int check_key_pair(session *s) {
  return mbedtls_pk_check_pair(&s->certificate.pk, &s->key, RANDOM);
}

EXPORT(addAlpn) int add_alpn(session *s, const char *protocol) {
  for (size_t i = 0; i + 1 < sizeof s->alpn / sizeof *s->alpn; i++)
    if (!s->alpn[i]) return (s->alpn[i] = strdup(protocol)) ? 0 : MBEDTLS_ERR_SSL_ALLOC_FAILED;
  return MBEDTLS_ERR_SSL_BAD_INPUT_DATA;
}

EXPORT(setServerName) int set_server_name(session *s, const char *name) {
  return mbedtls_ssl_set_hostname(&s->ssl, name);
}

EXPORT(setExpectedName) int set_expected_name(session *s, const char *name) {
  return (s->expected_name = strdup(name)) ? 0 : MBEDTLS_ERR_SSL_ALLOC_FAILED;
}

static int select_key_pair(mbedtls_ssl_context *ssl) {
  session *s = (session *)ssl;
  size_t length;
  const unsigned char *name = mbedtls_ssl_get_hs_sni(ssl, &length);
  // after a HelloRetryRequest, this runs a second time
  if (!s->certificate.version && !host_select_key_pair(name, length)) return MBEDTLS_ERR_SSL_UNRECOGNIZED_NAME;
  return mbedtls_ssl_set_hs_own_cert(ssl, &s->certificate, &s->key);
}

// The cluster's date may lag the real one, by which a certificate from outside was issued.
static int allow_real_date(void *unused, mbedtls_x509_crt *certificate, int depth, uint32_t *flags) {
  mbedtls_x509_time date;
  if (!mbedtls_x509_time_gmtime(host_real_date() / 1000, &date) &&
      mbedtls_x509_time_cmp(&certificate->valid_from, &date) <= 0)
    *flags &= ~MBEDTLS_X509_BADCERT_FUTURE;
  return 0;
}

EXPORT(start) int start(session *s, int is_server, int verify) {
  // P-256 comes first because Mbed TLS has precomputed tables for it
  static const uint16_t groups[] = {MBEDTLS_SSL_IANA_TLS_GROUP_SECP256R1, MBEDTLS_SSL_IANA_TLS_GROUP_X25519,
                                    MBEDTLS_SSL_IANA_TLS_GROUP_SECP384R1, MBEDTLS_SSL_IANA_TLS_GROUP_SECP521R1, 0};
  mbedtls_ssl_config *config = &s->config;
  int error = mbedtls_ssl_config_defaults(config, is_server ? MBEDTLS_SSL_IS_SERVER : MBEDTLS_SSL_IS_CLIENT,
                                          MBEDTLS_SSL_TRANSPORT_STREAM, MBEDTLS_SSL_PRESET_DEFAULT);
  if (error) return error;
  mbedtls_ssl_conf_rng(config, RANDOM);
  mbedtls_ssl_conf_groups(config, groups);
  mbedtls_ssl_conf_authmode(config, verify ? MBEDTLS_SSL_VERIFY_REQUIRED : MBEDTLS_SSL_VERIFY_NONE);
  mbedtls_ssl_conf_ca_chain(config, &s->ca, NULL);
  mbedtls_ssl_conf_verify(config, allow_real_date, NULL);
  mbedtls_ssl_set_bio(&s->ssl, NULL, host_send, host_receive, NULL);
  if (is_server) mbedtls_ssl_conf_cert_cb(config, select_key_pair);
  else if (s->certificate.version) error = mbedtls_ssl_conf_own_cert(config, &s->certificate, &s->key);
  if (!error && s->alpn[0]) error = mbedtls_ssl_conf_alpn_protocols(config, (const char **)s->alpn);
  return error ? error : mbedtls_ssl_setup(&s->ssl, config);
}

void mbedtls_ssl_set_outbound_transform(mbedtls_ssl_context *ssl, mbedtls_ssl_transform *transform);

// A TLS 1.3 server must use its application keys after its Finished message. Mbed TLS switches only after the client's,
// so clients cannot decrypt the alert that rejects their certificate. Nothing but a fatal alert is sent in between.
static void switch_server_keys(session *s) {
  mbedtls_ssl_transform *application = s->ssl.MBEDTLS_PRIVATE(transform_application);
  if (application && mbedtls_ssl_conf_get_endpoint(&s->config) == MBEDTLS_SSL_IS_SERVER)
    mbedtls_ssl_set_outbound_transform(&s->ssl, application);
}

EXPORT(handshake) int handshake(session *s) {
  int error = 0;
  while (!error && !mbedtls_ssl_is_handshake_over(&s->ssl)) {
    // Mbed TLS has one name for both SNI and verification. They differ for IP addresses and for SPIFFE identities.
    if (s->ssl.MBEDTLS_PRIVATE(state) == MBEDTLS_SSL_SERVER_CERTIFICATE)
      error = mbedtls_ssl_set_hostname(&s->ssl, s->expected_name);
    if (s->ssl.MBEDTLS_PRIVATE(state) == MBEDTLS_SSL_CLIENT_CERTIFICATE) switch_server_keys(s);
    if (!error) error = mbedtls_ssl_handshake_step(&s->ssl);
  }
  return error;
}

EXPORT(read) int read_data(session *s, unsigned char *bytes, size_t size) {
  return mbedtls_ssl_read(&s->ssl, bytes, size);
}

EXPORT(write) int write_data(session *s, const unsigned char *bytes, size_t size) {
  return mbedtls_ssl_write(&s->ssl, bytes, size);
}

EXPORT(closeNotify) int close_notify(session *s) { return mbedtls_ssl_close_notify(&s->ssl); }
EXPORT(verifyResult) int verify_result(session *s) { return mbedtls_ssl_get_verify_result(&s->ssl); }
EXPORT(receivedAlert) int received_alert(session *s) { return s->ssl.MBEDTLS_PRIVATE(in_msg)[1]; }

EXPORT(errorText) const char *error_text(int error) {
  const char *text = mbedtls_high_level_strerr(error);
  if (!text) text = mbedtls_low_level_strerr(error);
  return text ? text : "internal error";
}

static void report_text(const char *field, const char *text) {
  if (text) host_report(field, text, strlen(text));
}

static void report_name(const char *field, const mbedtls_x509_name *name) {
  char text[1024];
  if (mbedtls_x509_dn_gets(text, sizeof text, name) > 0) report_text(field, text);
}

EXPORT(describe) int describe(session *s) {
  report_text("version", mbedtls_ssl_get_version(&s->ssl));
  report_text("cipher", mbedtls_ssl_get_ciphersuite(&s->ssl));
  report_text("alpn", mbedtls_ssl_get_alpn_protocol(&s->ssl));
  const mbedtls_x509_crt *peer = mbedtls_ssl_get_peer_cert(&s->ssl);
  if (!peer) return 0;
  host_report("der", peer->raw.p, peer->raw.len);
  report_name("subject", &peer->subject);
  report_name("issuer", &peer->issuer);
  for (const mbedtls_x509_sequence *name = &peer->subject_alt_names; name; name = name->next) {
    int type = name->buf.tag & MBEDTLS_ASN1_TAG_VALUE_MASK;
    if (type == MBEDTLS_X509_SAN_DNS_NAME) host_report("dns", name->buf.p, name->buf.len);
    if (type == MBEDTLS_X509_SAN_UNIFORM_RESOURCE_IDENTIFIER) host_report("uri", name->buf.p, name->buf.len);
  }
  return 0;
}
