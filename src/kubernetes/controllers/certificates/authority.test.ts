import { createPrivateKey, X509Certificate } from 'node:crypto';
import '../../../base/lib/reflect-metadata.ts';
import * as x509 from '@peculiar/x509';
import { describe, expect, test } from 'vitest';
import { every } from '../../../base/env/clock.ts';
import { Simulation } from '../../../base/env/simulated/simulation.ts';
import { openAuthority, selfSigned } from './authority.ts';
import { signedCertificate } from './encode.ts';

const now = Date.parse('2030-01-02T03:04:05.678Z');
const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
const clientAuth = '1.3.6.1.5.5.7.3.2';

/** Parses with OpenSSL, and checks the issuer's name, key identifier, key usage and signature. */
function issuedBy(issuerPem: string, pem: string): X509Certificate {
  const [issuer, certificate] = [new X509Certificate(issuerPem), new X509Certificate(pem)];
  expect(certificate.checkIssued(issuer)).toBe(true);
  expect(certificate.verify(issuer.publicKey)).toBe(true);
  return certificate;
}

describe('the certificate authority', () => {
  test('issues server certificates for names and both kinds of IP address', async () => {
    const authority = await openAuthority(now);
    expect(issuedBy(authority.certificate, authority.certificate)).toMatchObject({
      ca: true,
      subject: 'CN=kubernetes',
    });
    const names = Array.from({ length: 30 }, (_, i) => `host-${i}.example.com`);
    const pair = await authority.issueServer(names, ['10.96.0.1', 'fd00::1']);
    const certificate = issuedBy(authority.certificate, pair.certificate);
    expect(certificate.checkPrivateKey(createPrivateKey(pair.key))).toBe(true);
    expect(certificate.ca).toBe(false);
    expect(certificate.checkHost('host-29.example.com')).toBeDefined();
    expect(['10.96.0.1', 'fd00::1'].map((ip) => certificate.checkIP(ip))).toEqual(['10.96.0.1', 'fd00::1']);
    expect(certificate.validFromDate).toEqual(new Date('2030-01-02T02:59:05Z'));
    expect(certificate.validToDate).toEqual(new Date('2031-01-02T03:04:05Z'));
    await expect(authority.issueServer([], ['10.96.0'])).rejects.toThrow('"10.96.0", which is not an IP address');
  });

  test('puts any user and groups into a client certificate, and dates after 2049', async () => {
    const authority = await openAuthority(now);
    const profile = { commonName: 'Zoë, "O=admins"', organizations: ['a+b', 'system:nodes'] };
    const pair = await authority.issue({ ...profile, usages: ['clientAuth'] }, 30);
    const certificate = issuedBy(authority.certificate, pair.certificate);
    // OpenSSL escapes the special characters.
    expect(certificate.subject).toBe('O=a\\+b\nO=system:nodes\nCN=Zoë\\, \\"O=admins\\"');
    expect(certificate.keyUsage).toEqual([clientAuth]);
    expect(certificate.validToDate.getUTCFullYear()).toBe(2059);
  });

  test('opens a CA that an earlier release made with @peculiar/x509', async () => {
    const keys = await crypto.subtle.generateKey(algorithm, true, ['sign', 'verify']);
    const saved = await x509.X509CertificateGenerator.createSelfSigned({
      name: 'CN=kubernetes',
      signingAlgorithm: algorithm,
      keys,
      extensions: [
        new x509.BasicConstraintsExtension(true, undefined, true),
        await x509.SubjectKeyIdentifierExtension.create(keys.publicKey),
      ],
    });
    const key = x509.PemConverter.encode(await crypto.subtle.exportKey('pkcs8', keys.privateKey), 'PRIVATE KEY');
    const authority = await openAuthority(now, { certificate: saved.toString('pem'), key });
    const { certificate } = await authority.issueClient('jane', []);
    expect(issuedBy(saved.toString('pem'), certificate).subject).toBe('CN=jane');
  });

  test("signs a request with its subject, key and names, unless the request's signature is invalid", async () => {
    const rsa = { name: 'RSASSA-PKCS1-v1_5', hash: 'SHA-256' };
    const publicExponent = Uint8Array.of(1, 0, 1);
    const keys = await crypto.subtle.generateKey({ ...rsa, modulusLength: 2048, publicExponent }, true, ['sign']);
    const request = await x509.Pkcs10CertificateRequestGenerator.create({
      name: 'O=dev, CN=jane',
      keys,
      signingAlgorithm: rsa,
      extensions: [new x509.SubjectAlternativeNameExtension([{ type: 'dns', value: 'jane.example.com' }])],
    });
    const { signer, certificate: ca } = await openAuthority(now);
    expect(await signer.read(request.toString('pem'))).toMatchObject({ commonName: 'jane', organizations: ['dev'] });
    const certificate = issuedBy(ca, await signer.sign(request.toString('pem'), ['client auth'], now, 600));
    expect(certificate).toMatchObject({ subject: 'O=dev\nCN=jane', subjectAltName: 'DNS:jane.example.com' });
    expect(certificate.keyUsage).toEqual([clientAuth]);
    expect(certificate.publicKey.export({ type: 'spki', format: 'der' })).toEqual(
      Buffer.from(request.publicKey.rawData),
    );

    const damaged = new Uint8Array(request.rawData).with(-1, 0).with(-2, 0).with(-3, 0).with(-4, 0);
    const forged = x509.PemConverter.encode(damaged, 'CERTIFICATE REQUEST');
    await expect(signer.sign(forged, ['client auth'], now, 600)).rejects.toThrow('signature');
  });

  test('signs a request in no virtual time', async () => {
    const keys = await crypto.subtle.generateKey(algorithm, true, ['sign']);
    const request = await x509.Pkcs10CertificateRequestGenerator.create({
      name: 'CN=a',
      keys,
      signingAlgorithm: algorithm,
    });
    const { signer } = await openAuthority(now);
    const simulation = new Simulation({ seed: 1 });
    every(simulation.clock, 1000, () => {});
    const began = simulation.now();
    await simulation.finish(signer.sign(request.toString('pem'), ['client auth'], now, 600), 3_600_000);
    expect(simulation.now()).toBe(began);
  });
});

test('a self-signed server certificate is no CA', async () => {
  const certificate = new X509Certificate((await selfSigned(now, 'Drydock', ['localhost'], [])).certificate);
  expect(certificate).toMatchObject({ ca: false, issuer: 'CN=Drydock', subjectAltName: 'DNS:localhost' });
  expect(certificate.verify(certificate.publicKey)).toBe(true);
});

// OpenSSL and Go reject any other form. One signature in 128 has an integer with a leading zero.
test("a signature's integers are positive and as short as possible", () => {
  const encoded = signedCertificate(new Uint8Array(), Uint8Array.of(0, 0, 0x7f, 0, 0x80, 1));
  expect([...encoded.subarray(-10)]).toEqual([0x30, 8, 2, 1, 0x7f, 2, 3, 0, 0x80, 1]);
});
