/* /konductor/bin/kondctl: starts the bundle's kondctl with settings of its own for the dynamic loader and OpenSSL.
 * Those of the image name files that are made for another libc. This program is static, so they do not affect it.
 * kondctl undoes the changes for the commands that it starts: see callers_environment() in kube/os/process.hpp. */
#define _GNU_SOURCE
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static const char program[] = "/konductor/libexec/kondctl";

static _Noreturn void fail(void) {
  const char* const advice =
      errno == ENOENT ? ". Copy or mount the whole bundle at /konductor; it works only there" : "";
  fprintf(stderr, "kondctl: cannot start %s: %s%s\n", program, strerror(errno), advice);
  _exit(127);
}

static char* joined(const char* first, const char* second) {
  char* both = NULL;
  if (asprintf(&both, "%s%s", first, second) < 0) fail();
  return both;
}

static void add_variable(const char* name, const char* value) {
  if (setenv(name, value, 1) != 0 || setenv(joined("KONDCTL_ADDED_", name), "", 1) != 0) fail();
}

/* The image's CAs come first, because they may include those of a company. */
static const char* authorities(void) {
  static const char* const of_images[] = {
      "/etc/ssl/certs/ca-certificates.crt",                /* Debian, Alpine, distroless */
      "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", /* RHEL, Fedora */
      "/etc/pki/tls/certs/ca-bundle.crt",
      "/etc/ssl/ca-bundle.pem", /* SUSE */
      "/etc/ssl/cert.pem",
  };
  for (size_t i = 0; i < sizeof of_images / sizeof *of_images; ++i)
    if (access(of_images[i], R_OK) == 0) return of_images[i];
  return "/konductor/share/ca-certificates.crt";
}

int main(int argc, char** argv) {
  (void)argc;
  for (char** entry = environ; *entry != NULL; ++entry) {
    if (strncmp(*entry, "LD_", strlen("LD_")) == 0 || strncmp(*entry, "OPENSSL_", strlen("OPENSSL_")) == 0)
      *entry = joined("KONDCTL_HIDDEN_", *entry);
  }
  add_variable("LD_LIBRARY_PATH", "/konductor/lib");
  add_variable("OPENSSL_CONF", "/dev/null");
  if (getenv("SSL_CERT_FILE") == NULL) add_variable("SSL_CERT_FILE", authorities());
  execv(program, argv);
  fail();
}
