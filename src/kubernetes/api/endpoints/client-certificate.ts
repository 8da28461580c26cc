/**
 * Carries a client certificate to the API server from the proxy that terminates TLS, as "<key> <identity>". The key
 * authenticates the proxy, which strips the header from incoming requests. The identity is a subject that the proxy
 * verified, "-" for a certificate that it rejected, or "x509.<base64 DER>" for one that the API server must verify.
 */
export const certificateHeader = 'x-drydock-client-certificate';
