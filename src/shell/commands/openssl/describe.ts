// What `openssl x509` prints about a certificate.

import '../../../base/lib/reflect-metadata.ts';
import * as x509 from '@peculiar/x509';

const utcString = /^\w+, (?<day>\d+) (?<month>\w+) (?<year>\d+) (?<time>[\d:]+)/;

const formatDate = (date: Date): string => {
  const { day = '', month = '', year = '', time = '' } = utcString.exec(date.toUTCString())?.groups ?? {};
  return `${month} ${String(Number(day)).padStart(2)} ${time} ${year} GMT`;
};

const nameTypes: Record<string, string> = { ip: 'IP Address', url: 'URI', dns: 'DNS' };

/** Indexed by their bit in the extension. */
const keyUsages = [
  'Digital Signature',
  'Non Repudiation',
  'Key Encipherment',
  'Data Encipherment',
  'Key Agreement',
  'Certificate Sign',
  'CRL Sign',
];

const extendedUsages: Record<string, string> = {
  [x509.ExtendedKeyUsage.serverAuth]: 'TLS Web Server Authentication',
  [x509.ExtendedKeyUsage.clientAuth]: 'TLS Web Client Authentication',
};

function describeExtension(extension: x509.Extension): { name: string; title: string; values: string[] } | undefined {
  if (extension instanceof x509.KeyUsagesExtension) {
    const values = keyUsages.filter((_, bit) => extension.usages & (1 << bit));
    return { name: 'keyUsage', title: 'Key Usage', values };
  }
  if (extension instanceof x509.ExtendedKeyUsageExtension) {
    const values = extension.usages.map(String).map((oid) => extendedUsages[oid] ?? oid);
    return { name: 'extendedKeyUsage', title: 'Extended Key Usage', values };
  }
  if (extension instanceof x509.BasicConstraintsExtension) {
    const values = [extension.ca ? 'CA:TRUE' : 'CA:FALSE'];
    return { name: 'basicConstraints', title: 'Basic Constraints', values };
  }
  if (extension instanceof x509.SubjectAlternativeNameExtension) {
    const values = extension.names.items.map(({ type, value }) => `${nameTypes[type] ?? type}:${value}`);
    return { name: 'subjectAltName', title: 'Subject Alternative Name', values };
  }
  return undefined;
}

const indent = (lines: string[]) => lines.map((line) => `    ${line}`);

/** As in OpenSSL, the parts follow the order of the options. */
export function describeCertificate(certificate: x509.X509Certificate, options: Map<string, string>): string {
  const { subject, issuer, serialNumber, publicKey } = certificate;
  const from = formatDate(certificate.notBefore);
  const until = formatDate(certificate.notAfter);
  const extensions = (only?: string[]) => {
    const lines: string[] = [];
    for (const extension of certificate.extensions) {
      const description = describeExtension(extension);
      if (!description || (only && !only.includes(description.name))) continue;
      const critical = extension.critical ? 'critical' : '';
      lines.push(`X509v3 ${description.title}: ${critical}`, `    ${description.values.join(', ')}`);
    }
    return lines;
  };
  const data = [
    `Serial Number: ${serialNumber}`,
    `Issuer: ${issuer}`,
    'Validity',
    ...indent([`Not Before: ${from}`, `Not After : ${until}`]),
    `Subject: ${subject}`,
    ...(extensions().length > 0 ? ['X509v3 extensions:', ...indent(extensions())] : []),
  ];
  const parts: Record<string, string[]> = {
    '-text': ['Certificate:', ...indent(['Data:', ...indent(data)])],
    '-subject': [`subject=${subject}`],
    '-issuer': [`issuer=${issuer}`],
    '-serial': [`serial=${serialNumber.toUpperCase()}`],
    '-dates': [`notBefore=${from}`, `notAfter=${until}`],
    '-startdate': [`notBefore=${from}`],
    '-enddate': [`notAfter=${until}`],
    '-ext': extensions(options.get('-ext')?.split(',')),
    '-pubkey': [publicKey.toString('pem')],
  };
  return [...options.keys()]
    .flatMap((option) => parts[option] ?? [])
    .map((line) => `${line}\n`)
    .join('');
}
