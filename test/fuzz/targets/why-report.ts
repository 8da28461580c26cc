// Writes the report on a pod whose log, settings and Events have damaged text and a Secret's value in several encodings.

import assert from 'node:assert';
import { randomInt } from '../../../src/base/env/random.ts';
import { keyOf } from '../../../src/explain/cluster-reader.ts';
import { base64Of } from '../../../src/explain/masking/encodings.ts';
import { objectReport } from '../../../src/explain/report/report.ts';
import { fakeCluster, object, pod } from '../../../src/explain/testing/fake-cluster.ts';
import { assertWellFormed } from '../../../src/explain/testing/report-structure.ts';
import { mutateText } from '../mutate.ts';
import type { FuzzTarget } from '../target.ts';

const tokens = [
  ...[
    '```',
    '\n````\n',
    '~~~',
    '\r',
    '\n# ',
    '<img src=x>',
    '![a](b)',
    '\u001b[2J',
    '\u2028',
    '\ud800',
    '"',
    "'",
    '\\',
  ],
  ...['password=', 'token: "', '://a:', '@', 'eyJ', 'PRIVATE KEY-----\n', 'Authorization: ', '[redacted 1]', 'mysql '],
];
const sample = 'Error: cannot connect to db:5432\n  at main (/app/a.js:1)\nGET /?a=b 500\n';
const punctuation = [...' "\'\\/@:&<`$%+é\n'];
/** Each half of the secret contains it, and nothing else does. */
const marker = 'Zq7Xv';

/** As the kubelet truncates a termination message. */
const maxMessageLength = 4096;

interface Input {
  secret: string;
  texts: string[];
}

const target: FuzzTarget<Input> = {
  generate(random) {
    const pick = <T>(items: readonly T[]) => items[randomInt(random, items.length)] as T;
    const secret = `${marker}a${pick(punctuation)}${pick(punctuation)}${marker}b`;
    const forms = [secret, base64Of(secret), encodeURIComponent(secret), JSON.stringify(secret)];
    const noise = () =>
      mutateText(random, sample, tokens)
        .repeat(pick([1, 1, 200]))
        .slice(0, 50_000);
    const padding = () => 'x'.repeat(pick([0, 190, 390, 990]) + randomInt(random, 10));
    const text = () => `${noise()}\n${padding()} ${pick(forms)} ${noise()}`;
    return { secret, texts: Array.from({ length: 5 }, text) };
  },
  async run({ secret, texts: [log, value, file, annotation, text] }) {
    const message = text?.slice(0, maxMessageLength);
    const envFrom = [{ secretRef: { name: 'login' } }, { configMapRef: { name: 'settings' } }];
    const web = pod('web', {
      log,
      container: { env: [{ name: 'OPTIONS', value }], args: [value], envFrom },
      metadata: { annotations: { note: annotation } },
      state: { terminated: { exitCode: 1, message } },
    });
    const reader = fakeCluster([
      web,
      object('Secret', 'login', { data: { value: base64Of(secret) } }),
      object('ConfigMap', 'settings', { data: { 'app.conf': file } }),
      object('Event', 'e', { type: 'Warning', message, involvedObject: { ...keyOf(web), uid: 'web' } }),
    ]);
    // An error of its own would count as a refusal.
    const report = await objectReport(reader, keyOf(web)).catch((error) => assert.fail(String(error?.stack)));
    assertWellFormed(report);
    for (const trace of [marker, base64Of(marker).slice(0, 6)]) assert.ok(!report.includes(trace), `it has ${trace}`);
  },
};

export default target;
