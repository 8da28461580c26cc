import { exportJWK, generateKeyPair, generateSecret, SignJWT, UnsecuredJWT } from 'jose';
import { expect, test } from 'vitest';
import { type HeadersInit, HttpHeaders } from '../../../base/lib/http/message.ts';
import type { JwtRule } from '../api/index.ts';
import { compileRequestAuthentication } from '../api/security/compile.ts';
import { authenticateRequest } from './jwt-filter.ts';

const now = 1_800_000_000;
const issuer = 'https://login.test';

async function signer(alg: string, kid?: string) {
  const secret = alg.startsWith('HS') && (await generateSecret(alg, { extractable: true }));
  const { privateKey, publicKey } = secret ? { privateKey: secret, publicKey: secret } : await generateKeyPair(alg);
  return {
    jwks: JSON.stringify({ keys: [{ ...(await exportJWK(publicKey)), kid }] }),
    sign: (claims = {}) =>
      new SignJWT({ iss: issuer, sub: 'ana', ...claims }).setProtectedHeader({ alg, kid }).sign(privateKey),
  };
}
const { jwks, sign } = await signer('ES256', 'one');
const token = await sign();
const bearer = (value: string) => ({ authorization: `Bearer ${value}` });

async function send(headers: HeadersInit, rules: JwtRule[] = [{}], target = '/', method = 'GET') {
  const jwtRules = rules.map((rule) => ({ issuer, jwks, ...rule }));
  const exchange: Parameters<typeof authenticateRequest>[0] = {
    request: { method, target, headers: new HttpHeaders(headers) },
    record: { decisions: [], details: '' },
    claims: undefined,
  };
  const rejection = await authenticateRequest(
    exchange,
    compileRequestAuthentication({ metadata: { name: 'login' }, spec: { jwtRules } }),
    { now: now * 1000 },
  );
  return { ...exchange, rejection, forwarded: Object.fromEntries(exchange.request.headers) };
}

test.each(['RS256', 'ES384', 'HS256', 'EdDSA'])(
  'accepts %s by the second of two rules, and removes the token',
  async (alg) => {
    const other = await signer(alg);
    const { claims, forwarded, record } = await send(bearer(await other.sign({ exp: now - 60 })), [
      {},
      { jwks: other.jwks },
    ]);
    expect(claims?.sub).toBe('ana');
    expect(forwarded).toEqual({});
    expect(record.decisions).toMatchObject([{ source: { fieldPath: 'spec.jwtRules[1]' } }]);
  },
);

test.each([
  ['Jwt is not in the form of Header.Payload.Signature with two dots and 3 sections', 'text'],
  ['Jwt header is an invalid JSON', 'a.b.c'],
  ['Jwt header [alg] is not supported', new UnsecuredJWT({ iss: issuer }).encode()],
  ['Jwt payload [exp] field is not an integer', await sign({ exp: 'never' })],
  ['Jwt issuer is not configured', await sign({ iss: 'other' })],
  ['Jwt is expired', await sign({ exp: now - 61 })],
  ['Jwt not yet valid', await sign({ nbf: now + 61 })],
  ["Jwks doesn't have key to match kid or alg from Jwt", await (await signer('HS256', 'one')).sign()],
  ['Jwt verification fails', await (await signer('ES256', 'one')).sign()],
])('responds with 401 %s', async (body, invalid) => {
  const { rejection, claims } = await send({ ...bearer(invalid), host: 'api' });
  expect(rejection).toMatchObject({ status: 401, body });
  expect(rejection?.headers.get('www-authenticate')).toBe('Bearer realm="http://api/", error="invalid_token"');
  expect(claims).toBeUndefined();
});

test('checks audiences', async () => {
  const rules = [{ audiences: ['api.test'] }];
  expect((await send(bearer(token), rules)).rejection?.status).toBe(403);
  expect((await send(bearer(await sign({ aud: ['x', 'https://api.test/'] })), rules)).rejection).toBeUndefined();
});

test('reads tokens from the configured locations only', async () => {
  const accepted = { claims: { sub: 'ana' } };
  const rules = [{ fromHeaders: [{ name: 'X-Jwt', prefix: 'T ' }], fromCookies: ['id'], forwardOriginalToken: true }];
  expect(await send({}, [{}], `/?a=%20&access_token=${token}`)).toMatchObject({
    ...accepted,
    request: { target: '/?a=%20' },
  });
  expect(await send({ 'x-jwt': `T ${token}` }, rules)).toMatchObject({
    ...accepted,
    forwarded: { 'x-jwt': `T ${token}` },
  });
  expect(await send({ cookie: `xid=1; id="${token}"` }, rules)).toMatchObject(accepted);
  expect(await send(bearer(token), rules)).toMatchObject({ claims: undefined, rejection: undefined });
});

test('a valid token does not excuse an invalid one', async () => {
  expect((await send(bearer(token), [{}], '/?access_token=x')).rejection?.status).toBe(401);
  expect(
    (
      await send([
        ['authorization', 'bearer x'],
        ['authorization', `Bearer ${token}`],
      ])
    ).rejection?.status,
  ).toBe(401);
});

test('output headers come only from verified claims', async () => {
  const outputClaimToHeaders = ['org.id', 'groups', 'note'].map((claim) => ({ claim, header: `x-${claim}` }));
  const rules = [{ outputClaimToHeaders, outputPayloadToHeader: 'x-payload' }];
  const supplied = { 'x-org.id': '1', 'x-note': '1', 'x-payload': '1' };
  const signed = await sign({ org: { id: 7 }, groups: ['a'], note: 'two\r\nlines', scope: 'read write' });
  const { forwarded, claims } = await send({ ...supplied, ...bearer(signed) }, rules);
  expect(forwarded).toEqual({ 'x-org.id': '7', 'x-groups': btoa('["a"]'), 'x-payload': signed.split('.')[1] });
  expect(claims?.scope).toEqual(['read', 'write']);
  expect((await send(supplied, rules)).forwarded).toEqual({});
});

test('skips CORS preflight requests', async () => {
  const headers = { ...bearer('x'), origin: 'http://web.test', 'access-control-request-method': 'PUT' };
  expect((await send(headers, [{}], '/', 'OPTIONS')).rejection).toBeUndefined();
});

test.each([
  [{ jwks: undefined, jwksUri: 'https://login.test/keys' }, 'put it in the field "jwks"'],
  [{ jwks: 'null' }, 'any valid public key'],
  [{ issuer, maxAge: '1h' }, 'spec.jwtRules[0].maxAge is not supported'],
])('fails closed with %j', async (rule, message) => {
  const { rejection, record } = await send(bearer(token), [rule]);
  expect(rejection?.status).toBe(401);
  expect(record.decisions[0]?.message).toContain(message);
});
