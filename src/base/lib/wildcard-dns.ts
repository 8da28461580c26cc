// The public DNS services sslip.io and nip.io resolve a name to the IPv4 address that it contains.

/** Four numbers with the same separator, a dot or a dash, before the service's domain. */
const embeddedAddress =
  /(?:^|[.-])(?<address>\d{1,3}(?<separator>[.-])\d{1,3}\k<separator>\d{1,3}\k<separator>\d{1,3})\.(?:sslip|nip)\.io\.?$/i;

/** "10.0.0.1" for "app.10.0.0.1.sslip.io" or "app-10-0-0-1.nip.io". */
export function wildcardDnsAddress(name: string): string | undefined {
  const address = embeddedAddress.exec(name)?.groups?.['address'];
  const octets = address?.split(/[.-]/).map(Number);
  return octets?.every((octet) => octet < 256) ? octets.join('.') : undefined;
}
