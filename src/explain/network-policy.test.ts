import { expect, test } from 'vitest';
import { createWorld, explain } from './index.ts';
import type { KubeObject } from './world.ts';

const app = (name: string) => ({ matchLabels: { app: name } });
const dns = { to: [{ namespaceSelector: {} }], ports: [{ protocol: 'UDP', port: 53 }] };

async function said(...specs: object[]) {
  const objects: Record<string, object[]> = {
    Pod: [{ metadata: { name: 'db', namespace: 'shop', labels: { app: 'db' } }, spec: {} }],
    NetworkPolicy: specs.map((spec, i) => ({
      metadata: { name: `fence-${i}`, namespace: 'shop' },
      spec: { podSelector: app('db'), ...spec },
    })),
  };
  const world = createWorld({
    fetch: async () => new Response(),
    now: 0,
    known: (kind) => objects[kind] as KubeObject[],
  });
  return (await explain(world, { kind: 'NetworkPolicy', namespace: 'shop', name: 'fence-0' }))?.sentence;
}

test.each([
  [{ podSelector: app('bd') }, 'It holds nothing back: the namespace shop has no pods with `app=bd`.'],
  [{}, 'It lets 1 pod be called by nobody.'],
  [{ ingress: [{}] }, 'It lets 1 pod be called by anybody.'],
  [
    {
      ingress: [
        {
          from: [{ podSelector: app('web') }, { ipBlock: { cidr: '10.0.0.0/8', except: ['10.1.0.0/16'] } }],
          ports: [{ port: 5432 }],
        },
      ],
    },
    'It lets 1 pod be called by pods with `app=web` or addresses in 10.0.0.0/8 but not in 10.1.0.0/16 on TCP 5432.',
  ],
  [
    { policyTypes: ['Egress'], egress: [{ to: [{ podSelector: app('log') }] }] },
    'It lets 1 pod call pods with `app=log`. DNS is not among that, so no name can be looked up.',
  ],
  [{ egress: [dns] }, 'It lets 1 pod be called by nobody, and call pods of namespaces of any name on UDP 53.'],
])('%j', async (spec, sentence) => {
  expect(await said(spec)).toBe(sentence);
});

test('policies add up', async () => {
  expect(await said({ policyTypes: ['Egress'] }, { egress: [dns] })).toBe(
    'It lets 1 pod call nobody. What `fence-1` allows is allowed too.',
  );
});
