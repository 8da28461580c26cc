// Starts etcd and kube-apiserver as controller-runtime's envtest does: one after the other, with generated ECDSA keys,
// without fsync, and polling their health checks. Its calls of each program's --help are left out.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePort } from '../../src/base/lib/testing/free-port.ts';
import { findApiServer } from '../../src/kubernetes/api/testing/real-apiserver.ts';
import { selfSigned } from '../../src/kubernetes/controllers/certificates/authority.ts';
import { hasRealEtcd, startRealEtcd } from '../support/real-etcd.ts';
import { call, type Server, usage } from './served.ts';

export interface Envtest extends Server {
  /** The resident MiB of both programs. */
  memory(): number;
  stop(): Promise<void>;
}

const token = 'envtest';
const pollMs = 100;

/** The path of kube-apiserver, or why the real programs cannot run. */
export const findPrograms = (): ReturnType<typeof findApiServer> =>
  hasRealEtcd() ? findApiServer() : { missing: 'there is no etcd (Debian package etcd-server)' };

export async function startEnvtest(binary: string): Promise<Envtest> {
  const etcd = await startRealEtcd(1, ['--unsafe-no-fsync=true']);
  const folder = mkdtempSync(join(tmpdir(), 'envtest-'));
  const file = (name: string, text: string) => {
    writeFileSync(join(folder, name), text, { mode: 0o600 });
    return join(folder, name);
  };
  const serving = await selfSigned(Date.now(), 'localhost', ['localhost'], ['127.0.0.1']);
  const signer = await selfSigned(Date.now(), 'service-accounts', ['localhost'], []);
  const port = await freePort();
  const flags = {
    'etcd-servers': etcd.endpoints.join(),
    'bind-address': '127.0.0.1',
    'secure-port': port,
    'cert-dir': folder,
    'tls-cert-file': file('apiserver.crt', serving.certificate),
    'tls-private-key-file': file('apiserver.key', serving.key),
    'service-account-issuer': `https://127.0.0.1:${port}/`,
    'service-account-key-file': file('sa.crt', signer.certificate),
    'service-account-signing-key-file': file('sa.key', signer.key),
    'service-cluster-ip-range': '10.0.0.0/24',
    'authorization-mode': 'RBAC',
    'allow-privileged': true,
    'disable-admission-plugins': 'ServiceAccount',
    // Unlike envtest: our client has no certificate, and the machine may have no default route.
    'token-auth-file': file('tokens.csv', `${token},admin,,"system:masters"\n`),
    'advertise-address': '127.0.0.1',
    'endpoint-reconciler-type': 'none',
  };
  const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
  const child = spawn(binary, args, { stdio: 'ignore' });
  const exited = once(child, 'exit');
  const server: Envtest = {
    child,
    port,
    token,
    idle: [],
    memory: () => [child, ...etcd.processes].reduce((sum, each) => sum + usage({ child: each }).memory, 0),
    async stop() {
      for (const connection of server.idle) connection.close();
      child.kill('SIGKILL');
      await exited;
      await etcd.stop();
      rmSync(folder, { recursive: true, force: true });
    },
  };
  for (const path of ['/healthz', '/api/v1/namespaces/default']) {
    while ((await call(server, 'GET', path).catch(() => undefined))?.code !== 200) {
      if (child.exitCode !== null) {
        await server.stop();
        throw new Error(`kube-apiserver exited with ${child.exitCode}`);
      }
      await sleep(pollMs);
    }
  }
  return server;
}
