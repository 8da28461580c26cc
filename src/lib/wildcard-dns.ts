// The public DNS services sslip.io and nip.io resolve a name to the IPv4 address that it contains.

/** "10.0.0.1" for "app.10.0.0.1.sslip.io" or "app-10-0-0-1.nip.io". */
export function wildcardDnsAddress(name: string): string | undefined {
  const [, address] = /(?:^|[.-])(\d{1,3}([.-])\d{1,3}\2\d{1,3}\2\d{1,3})\.(?:sslip|nip)\.io\.?$/i.exec(name) ?? [];
  const octets = address?.split(/[.-]/).map(Number);
  return octets?.every((octet) => octet < 256) ? octets.join('.') : undefined;
}
