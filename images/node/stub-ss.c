// Stands in for libselinux and libtirpc, which Debian's ss is linked with and which would bring seven more libraries.
// ss then behaves as on a host without SELinux and without rpcbind.

int is_selinux_enabled(void) { return 0; }
int getpidcon(void) { return -1; }
int getfilecon(void) { return -1; }
int security_get_initial_context(void) { return -1; }
void freecon(void) {}

void *clnt_vc_create(void) { return 0; }
int xdr_rpcblist_ptr(void) { return 0; }
int xdr_void(void) { return 1; }
