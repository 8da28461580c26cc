// The checks that several components make at startup, with the errors of Go's libraries.

import { parseCidrBlock, parseIp } from '../../../kubernetes/api/util/ip.ts';
import { proofOf } from '../../../kubernetes/controllers/certificates/client-proof.ts';
import { parseCertificate } from '../../kubeadm-files/certificates.ts';
import { invalidArgument, quote } from './command-line.ts';
import type { Startup } from './settings.ts';

export async function readFile({ host }: Startup, path: string, errorPrefix = ''): Promise<string> {
  const text = await host.read(path);
  if (text === undefined) throw new Error(`${errorPrefix}open ${path}: no such file or directory`);
  return text;
}

/** The file that a flag names, if the flag is given. */
export async function readFlagFile(startup: Startup, flag: string, errorPrefix = ''): Promise<string | undefined> {
  const path = startup.flags.string(flag);
  return path ? readFile(startup, path, errorPrefix) : undefined;
}

export async function readCa(startup: Startup, flag: string, errorPrefix = ''): Promise<string | undefined> {
  const pem = await readFlagFile(startup, flag, errorPrefix);
  if (pem !== undefined && !parseCertificate(pem)) {
    const path = startup.flags.string(flag);
    throw new Error(`${errorPrefix}error reading ${path}: data does not contain any valid RSA or ECDSA certificates`);
  }
  return pem;
}

/** Checks that a certificate and key belong together, and returns the proof that a client would present. */
export async function readKeyPair(startup: Startup, certificateFlag: string, keyFlag: string) {
  const certificate = await readFlagFile(startup, certificateFlag);
  const key = await readFlagFile(startup, keyFlag);
  if (certificate === undefined && key === undefined) return undefined;
  return proofOf(certificate ?? '', key ?? '');
}

export function readCidr({ flags }: Startup, flag: string): string | undefined {
  const cidr = flags.string(flag)?.split(',')[0];
  if (cidr !== undefined && !parseCidrBlock(cidr)) throw new Error(`--${flag}: invalid CIDR address: ${cidr}`);
  return cidr;
}

export const isLoopback = (host: string) => host === '127.0.0.1' || host === 'localhost';

export function checkListenAddress({ node }: Startup, address: string, port: number | string): void {
  if (!isLoopback(address) && !['0.0.0.0', '::', node.ip].includes(address)) {
    throw new Error(`listen tcp ${address}:${port}: bind: cannot assign requested address`);
  }
}

/** Checks the serving flags of a Kubernetes component, and returns its address. */
export async function readServing(startup: Startup, defaultPort: number) {
  const address = startup.flags.string('bind-address') ?? '0.0.0.0';
  const port = startup.flags.int('secure-port') ?? defaultPort;
  if (!parseIp(address)) throw invalidArgument('bind-address', address, `failed to parse IP: ${quote(address)}`);
  if (port < 1 || port > 65535) throw new Error(`--secure-port ${port} must be between 1 and 65535, inclusive`);
  checkListenAddress(startup, address, port);
  await readKeyPair(startup, 'tls-cert-file', 'tls-private-key-file');
  await readCa(startup, 'client-ca-file', 'unable to load client CA provider: ');
  await readCa(startup, 'requestheader-client-ca-file', 'unable to create request header authentication config: ');
  return { address: address === '::' ? '0.0.0.0' : address, port };
}

/** The control-plane node that a URL's host names. */
export const nodeAt = ({ node, controlPlanes }: Startup, { hostname }: URL) =>
  isLoopback(hostname) ? node : controlPlanes.find(({ name, ip }) => hostname === name || hostname === ip);

export function parseUrl(text: string): URL {
  const url = text.includes('://') ? text : `https://${text}`;
  if (!URL.canParse(url)) throw new Error(`parse ${quote(text)}: invalid URL`);
  return new URL(url);
}

/** Why a connection to `url` fails, if its server listens on `port`. */
export function dialError(url: URL, hostExists: boolean, port: number): string | undefined {
  const target = `dial tcp ${url.hostname}:${url.port || 443}`;
  if (hostExists) return url.port === String(port) ? undefined : `${target}: connect: connection refused`;
  return parseIp(url.hostname)
    ? `${target}: connect: no route to host`
    : `dial tcp: lookup ${url.hostname}: no such host`;
}

export const unknownAuthority = 'tls: failed to verify certificate: x509: certificate signed by unknown authority';
