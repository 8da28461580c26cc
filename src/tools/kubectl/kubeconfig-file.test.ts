import { expect, test } from 'vitest';
import { openAuthority } from '../../kubernetes/controllers/certificates/authority.ts';
import { userOfProof } from '../../kubernetes/controllers/certificates/client-proof.ts';
import type { KubectlIo } from './io.ts';
import { runKubectl } from './run.ts';
import { podsTerminal } from './testing/pods-server.ts';

function terminal(kubeconfig?: string) {
  const requests: (string | null)[] = [];
  const { io, seen } = podsTerminal(async (path, init) => {
    requests.push(`${path.split('?')[0]} ${new Headers(init?.headers).get('Authorization')}`);
    return Response.json({ kind: 'Table', columnDefinitions: [], rows: [] });
  });
  const files: Record<string, string> = {};
  const own: KubectlIo = {
    ...io,
    kubeconfig,
    files: {
      read: async (name) => files[name],
      list: async () => Object.keys(files),
      write: async (name, content) => {
        files[name] = String(content);
      },
    },
  };
  const run = async (line: string) => {
    seen.out = seen.err = '';
    await runKubectl(line, own);
    return seen.out + seen.err;
  };
  return { run, files, own, requests };
}

test("creating, using and editing a kubeconfig file leaves the page's unchanged", async () => {
  const { run, files, own, requests } = terminal();
  const before = structuredClone(own.config.value);
  await run('config --kubeconfig=demo set-cluster far --server=https://192.0.2.1 --insecure-skip-tls-verify');
  await run('config --kubeconfig=demo set-credentials ann --token=abc');
  await run('config --kubeconfig=demo set-context work --cluster=far --namespace=shop --user=ann');
  expect(await run('config --kubeconfig=demo use-context work')).toBe('Switched to context "work".\n');
  expect(files['demo']).toBe(`apiVersion: v1
clusters:
- cluster:
    insecure-skip-tls-verify: true
    server: https://192.0.2.1
  name: far
contexts:
- context:
    cluster: far
    namespace: shop
    user: ann
  name: work
current-context: work
kind: Config
users:
- name: ann
  user:
    token: abc
`);
  expect(await run('config --kubeconfig=demo view')).toContain('token: REDACTED');
  await run('--kubeconfig=demo get pods');
  expect(requests).toEqual(['/api/v1/namespaces/shop/pods Bearer abc']);
  expect(await run('--kubeconfig=typo get pods')).toBe('error: stat typo: no such file or directory\n');
  await run('config --kubeconfig=demo set contexts.work.namespace other');
  expect(await run('config --kubeconfig=demo unset users.ann')).toBe('Property "users.ann" unset.\n');
  expect(await run('config --kubeconfig=demo delete-context work')).toContain('deleted context work from demo');
  expect(files['demo']).toContain('contexts: null');
  expect(files['demo']).toContain('users: null');
  expect(own.config.value).toEqual(before);
});

test("merged files keep their own entries, and ~/.kube/config is the page's", async () => {
  const { run, files, own } = terminal('one:/home/you/.kube/config');
  files['one'] = 'contexts:\n- {name: a, context: {cluster: c, user: u}}\n';
  expect(await run('config get-contexts -o name')).toBe('a\nkubernetes-admin@drydock\n');
  await run('config set-context a --namespace=x');
  await run('config set-context kubernetes-admin@drydock --namespace=y');
  expect(files['one']).toContain('namespace: x');
  expect(own.config.value.contexts[0]?.namespace).toBe('y');
});

test('a user with a certificate authenticates with it, and never as the administrator', async () => {
  const { run, files, requests } = terminal();
  const now = Date.UTC(2030, 0, 1);
  const authority = await openAuthority(now);
  const [bob, other] = [await authority.issueClient('bob', ['crew']), await authority.issueClient('eve', [])];
  await run('config set-credentials bob --client-certificate=bob.crt');
  expect(await run('--user=bob get pods')).toBe(
    'error: unable to read client-cert bob.crt for bob due to open bob.crt: no such file or directory\n',
  );
  Object.assign(files, { 'bob.crt': bob.certificate, 'bob.key': other.key });
  expect(await run('--user=bob get pods')).toContain('client-key-data or client-key must be specified for bob');
  await run('config set-credentials bob --client-key=bob.key');
  expect(await run('--user=bob get pods')).toBe('error: tls: private key does not match public key\n');
  expect(requests).toEqual([]);
  files['bob.key'] = bob.key;
  await run('config set-credentials bob --client-certificate=bob.crt --client-key=bob.key --embed-certs');
  files['bob.key'] = '';
  await run('--user=bob get pods');
  const token = requests.at(-1)?.split('Bearer ')[1] ?? '';
  expect(await userOfProof(token, authority.certificate, { now })).toMatchObject({ user: 'bob', groups: ['crew'] });
});
