// Expected output is that of kubectl 1.34 with the same kubeconfig.

import { setTimeout as delay } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { kubeadmConfig } from '../../cluster/config/config.ts';
import { onSimulatedCluster } from '../../lessons/testing/simulated.ts';

test('only the own user of the page is the administrator', () =>
  onSimulatedCluster(1, async (_, { shell }) => {
    const files = [
      { name: 'noa.key', text: 'key' },
      { name: 'noa.crt', text: '' },
    ];
    const run = async (script: string) => {
      const { stdout, stderr } = await shell(script, files);
      return stdout + stderr;
    };
    const whoami = async (user: string, flags?: string) => {
      if (flags !== undefined) await run(`kubectl config set-credentials ${user} ${flags}`);
      await run(`kubectl config set-context test --cluster=drydock --user=${user}`);
      return run('kubectl --context test auth whoami');
    };
    const prompt = 'Please enter Username: error: EOF\n';
    const certificate = '--client-key=noa.key --client-certificate=noa.crt';
    expect(await whoami('embedded', `${certificate} --embed-certs`)).toBe(prompt);
    expect(await whoami('empty-token', '--token=')).toBe(prompt);
    expect(await whoami('undefined-user')).toBe(prompt);
    expect(await whoami('')).toBe(prompt);
    expect(await whoami('file', certificate)).toContain('tls: failed to find any PEM data in certificate input');
    expect(await whoami('basic', '--username=a --password=b')).toContain('you do not have permission to call it');
    expect(await whoami('plugin', '--exec-command=aws')).toContain('exec: executable aws not found');
    expect(await whoami('kubernetes-admin')).toMatch(/Username +kubernetes-admin/);

    await run('kubectl config unset current-context');
    expect(await run('kubectl get pods')).toContain('The connection to the server localhost:8080 was refused');
    await run('kubectl config use-context test; kubectl config delete-context test');
    expect(await run('kubectl get pods')).toContain('context was not found for specified context: test');
  }));

test('port-forward needs permission on pods/portforward', () =>
  onSimulatedCluster(1, async (_, { shell }) => {
    const { stderr } = await shell(
      `kubectl run web --image=nginx; kubectl wait --for=condition=Ready pod/web
      kubectl create rolebinding noa --clusterrole=view --user=noa
      kubectl --as noa port-forward web 80`,
      [],
    );
    expect(stderr).toContain('error upgrading connection: pods "web" is forbidden: User "noa" cannot create');
  }));

test('a slow import for a client certificate takes no virtual time', () =>
  onSimulatedCluster(
    1,
    async ({ simulation }, { shell }) => {
      const whoami = () => shell('ssh controlplane kubectl --kubeconfig /etc/kubernetes/admin.conf auth whoami', []);
      // Loads the static importers of client-proof.ts first, so that a dynamic import meets the delay.
      await whoami();
      const proofs = '../../kubernetes/controllers/certificates/client-proof.ts';
      // Vitest caches a mock, so each import registers it again. kubectl imports first, and then the API server.
      const delayImports = (count: number): unknown =>
        vi.doMock(proofs, async (importOriginal) => {
          const original = await importOriginal();
          await delay(500);
          if (count > 1) delayImports(count - 1);
          return original;
        });
      delayImports(2);
      onTestFinished(() => vi.doUnmock(proofs));
      const start = simulation.now();
      const { stdout } = await whoami();
      expect(stdout).toContain('kubeadm:cluster-admins');
      expect(simulation.now() - start).toBeLessThan(1000);
    },
    undefined,
    kubeadmConfig(),
  ));
