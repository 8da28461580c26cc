import { createHash, createPublicKey, X509Certificate } from 'node:crypto';
import { beforeAll, expect, test } from 'vitest';
import { TextFiles } from '../../../base/files/testing/text-files.ts';
import { podsTerminal } from '../../../tools/kubectl/testing/pods-server.ts';
import { openShell } from '../../index.ts';

const files = new TextFiles();
const { io, seen } = podsTerminal(async () => Response.json({}));
io.files = files.io;
const { shell } = await openShell();

async function run(line: string): Promise<string> {
  seen.out = seen.err = '';
  await shell.run(line, io);
  return seen.out + seen.err;
}
const signCommand = 'openssl x509 -req -sha256 -days 7 -CA ca.crt -CAkey ca.key -in web.csr';
const signed = async (options: string) => new X509Certificate(await run(`${signCommand} ${options}`));

beforeAll(async () => {
  files.set(
    'web.conf',
    `[ req ]
prompt = no
distinguished_name = subject
req_extensions = server
[ subject ]
commonName = web.test # a comment
O = Shop, Inc.
[ server ]
keyUsage = critical, digitalSignature
extendedKeyUsage = serverAuth
subjectAltName = @names
[ names ]
DNS.1 = *.web.test
IP.1 = 10.0.0.1
`,
  );
  const output =
    await run(`openssl req -x509 -nodes -newkey rsa:2048 -subj '/O=Shop Inc./CN=root' -keyout ca.key -out ca.crt
openssl req -out web.csr -newkey ec -nodes -keyout web.key -config web.conf`);
  expect(output).toBe('');
});

test.each([
  ['0', 0],
  ['300', 300],
  ['0xff', 255],
])('a CA signs a request with serial number %s', async (serial, number) => {
  const [leaf, ca] = [await signed(`-set_serial ${serial}`), new X509Certificate(files.get('ca.crt') ?? '')];
  expect(leaf).toMatchObject({ subject: 'CN=web.test\nO=Shop\\, Inc.', ca: false, subjectAltName: undefined });
  expect(Number.parseInt(leaf.serialNumber, 16)).toBe(number);
  expect([ca.ca, leaf.checkIssued(ca), leaf.verify(ca.publicKey)]).toEqual([true, true, true]);
});

test('extensions come from a file, or on demand from the request', async () => {
  for (const options of ['-extfile web.conf -extensions server', '-copy_extensions copy', '-copy_extensions=copyall'])
    expect(await signed(options)).toMatchObject({
      subjectAltName: 'DNS:*.web.test, IP Address:10.0.0.1',
      keyUsage: ['1.3.6.1.5.5.7.3.1'],
    });
  expect((await signed('-extfile <(echo subjectAltName=URI:spiffe://a/b)')).subjectAltName).toBe('URI:spiffe://a/b');
});

test.each([
  [`${signCommand} -set_serial one`, 'invalid serial number'],
  [`${signCommand} -extfile web.conf -extensions client`, 'no section [client]'],
  [signCommand.replace('ca.key', 'web.key'), 'CA certificate and CA private key do not match'],
  ['openssl x509 -in ca.crt -purpose', '-purpose is not supported'],
  ['openssl x509 -req -in web.csr', 'We need a private key'],
  ['openssl req -x509 -subj /CN=a -keyout ca.key -addext subjectAltName=a', 'missing value'],
])('%s fails and changes no file', async (line, message) => {
  const before = new Map(files);
  expect(await run(`${line} -out ca.crt`)).toContain(message);
  expect(new Map(files)).toEqual(before);
});

test("fingerprints and public key hashes match Node's", async () => {
  const { fingerprint256, publicKey } = new X509Certificate(files.get('ca.crt') ?? '');
  const hash = createHash('sha256')
    .update(publicKey.export({ type: 'spki', format: 'der' }))
    .digest('hex');
  expect(await run('openssl x509 -in ca.crt --noout -fingerprint -sha256')).toBe(
    `sha256 Fingerprint=${fingerprint256}\n`,
  );
  for (const source of ['x509 -pubkey -in ca.crt | openssl rsa -pubin', 'pkey -in ca.key -pubout'])
    expect(await run(`openssl ${source} -outform der | openssl dgst -sha256 -hex`)).toBe(`SHA2-256(stdin)= ${hash}\n`);
});

test('verify checks the signature, not only the name of the issuer', async () => {
  await run(`${signCommand} -out web.crt
    openssl req -x509 -newkey ec -subj '/O=Shop Inc./CN=root' -keyout other.key -out other.crt`);
  expect(await run('openssl verify -CAfile ca.crt web.crt ca.crt')).toBe('web.crt: OK\nca.crt: OK\n');
  expect(await run('openssl verify -CAfile other.crt web.crt ca.crt; echo $?')).toMatch(/^2\n.*error 20.*error 18/s);
});

test('ssh-keygen writes a matching pair, and never overwrites one', async () => {
  expect(await run("ssh-keygen -q -b 2048 -N '' -f id; ssh-keygen -f id")).toContain('id already exists');
  const [, blob = ''] =
    /^ssh-rsa (AAAAB3NzaC1yc2EAAAADAQABAAABAQ\S+) you@drydock\n$/.exec(files.get('id.pub') ?? '') ?? [];
  const { n } = createPublicKey(files.get('id') ?? '').export({ format: 'jwk' });
  expect(Buffer.from(blob, 'base64').subarray(-256).toString('base64url')).toBe(n);
});

test('a file that holds no serial number is left alone', async () => {
  expect(await run(`echo notes > serial; ${signCommand} -CAserial serial -CAcreateserial`)).toContain('Unable to load');
  expect(files.get('serial')).toBe('notes\n');
});

test('kubectl refuses the key of another certificate', async () => {
  const line = 'openssl genrsa -out new.key; kubectl create secret tls t --cert ca.crt --key new.key --dry-run=client';
  expect(await run(line)).toContain('error: tls: private key does not match public key');
});

test.each([
  ['other ca.crt', 'failed to find "CERTIFICATE" PEM block'],
  ['ca.crt ca.crt', 'found a certificate rather than a key'],
  ['ca.crt other', 'failed to find PEM block with type ending in "PRIVATE KEY"'],
])('kubectl refuses the PEM blocks of %s', async (files, message) => {
  const line = `echo '-----BEGIN X----- -----END X-----' > other; set -- ${files}
    kubectl create secret tls t --cert $1 --key $2 --dry-run=client`;
  expect(await run(line)).toContain(`error: tls: ${message}`);
});
