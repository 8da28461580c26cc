// Compares audit events, and the errors for invalid audit settings, with the real kube-apiserver's.

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Simulation } from '../../../src/base/env/simulated/simulation.ts';
import { releaseOnly, skipIf } from '../../../src/base/lib/testing/skip.ts';
import { auditSettings } from '../../../src/cluster/static-control-plane/flags/audit.ts';
import { CommandLine } from '../../../src/cluster/static-control-plane/flags/command-line.ts';
import type { Startup } from '../../../src/cluster/static-control-plane/flags/settings.ts';
import { findApiServer } from '../../../src/kubernetes/api/testing/real-apiserver.ts';
import { createApiServer } from '../../../src/kubernetes/apiserver/index.ts';
import { standaloneConfig } from '../../../src/kubernetes/apiserver/testing/standalone.ts';
import { startStandaloneEtcd } from '../../../src/kubernetes/etcd/standalone.ts';
import { hasRealEtcd } from '../../support/real-etcd.ts';
import { calls, header, invalidFlags, invalidPolicies, knownDifferences, policy, tokens } from './audit-cases.ts';
import { type Call, normalize, startRealServer } from './pair.ts';

const found = hasRealEtcd() ? findApiServer() : { missing: 'there is no etcd (Debian package etcd-server)' };

skipIf(found.missing).describe('auditing, compared with kube-apiserver', () => {
  const folder = mkdtempSync(join(tmpdir(), 'audit-'));
  afterAll(() => rmSync(folder, { recursive: true, force: true }));
  const env = new Simulation({ seed: 1 }).env('kube-apiserver-1');

  function file(name: string, text: string): string {
    writeFileSync(join(folder, name), text);
    return join(folder, name);
  }

  const flagsFor = (text: string, more = {}) => ({
    'audit-policy-file': file('policy.yaml', text),
    'audit-log-path': file('audit.log', ''),
    ...more,
  });

  function ourSettings(given: ReturnType<typeof flagsFor>) {
    const args = Object.entries(given).map(([name, value]) => `--${name}=${value}`);
    const host = { read: (path: string) => readFile(path, 'utf8').catch(() => undefined), log: (_: string) => {} };
    const startup = { flags: new CommandLine('kube-apiserver', args), host, clock: env.clock } as Startup;
    return auditSettings(startup, given['audit-policy-file']);
  }

  /** The lines that each server logs for each call: [ours, the real one's]. */
  async function record(format: string, sent: Call[]): Promise<string[][][]> {
    const users = tokens.map(({ token, user, uid = '', groups }) => `${token},${user},${uid},"${groups}"\n`);
    const flags = flagsFor(policy, { 'audit-log-format': format });
    const real = await startRealServer(found.path!, folder, {
      ...flags,
      'token-auth-file': file('users', users.join('')),
    });
    let log = '';
    const ours = await createApiServer(env, {
      ...standaloneConfig(startStandaloneEtcd(env).client),
      tokens,
      audit: (await ourSettings(flags))!,
      writeAudit(lines) {
        log += lines;
      },
    });
    try {
      for (const [i, call] of sent.entries()) {
        const { method, path, body = null } = call;
        const headers = {
          ...(body !== null && { 'content-type': 'application/json' }),
          ...{ authorization: 'Bearer pair', 'user-agent': 'test/1', 'audit-id': `call-${i}`, ...call.headers },
        };
        const text = body === null || typeof body === 'string' ? body : JSON.stringify(body);
        const response = await ours.handle(
          new Request(`http://kube-apiserver${path}`, { method, headers, body: text }),
        );
        await (path.includes('watch') ? response.body?.cancel() : response.text());
        await (await real.send({ ...call, headers })).text();
        // The real server authorizes and admits from caches that lag behind a write.
        if (method === 'POST') await new Promise((resolve) => setTimeout(resolve, 100));
      }
      await real.send({ method: 'GET', path: '/readyz' });
    } finally {
      await Promise.all([real.stop(), ours.stop()]);
    }
    const logs = [log, readFileSync(flags['audit-log-path'], 'utf8')].map((text) => text.split('\n'));
    return sent.map((_, i) => logs.map((lines) => lines.filter((line) => line.includes(`"call-${i}"`))));
  }

  describe('events', () => {
    let logged: string[][][];
    beforeAll(async () => {
      logged = await record('json', calls);
    }, 600_000);

    /** Bodies are compared without the order of their fields. The last address is the client's own. */
    function comparable(line: string, path: string) {
      const ignored = knownDifferences[path.slice(path.lastIndexOf('/'))] ?? [];
      const isIgnored = (key: string) => ignored.includes(key) || key.startsWith('apiserver.latency.k8s.io/');
      const event = JSON.parse(line, (key, value) => (isIgnored(key) ? undefined : value));
      event.sourceIPs.pop();
      const order = [event, event.user, event.objectRef, event.responseStatus, event.annotations];
      return { event: normalize(event), order: order.map((each) => Object.keys(each ?? {})) };
    }

    test.each(calls.map((call, i) => ({ ...call, i })))('$i: $method $path', ({ i, path }) => {
      const [ours, real] = logged[i]!.map((lines) => lines.map((line) => comparable(line, path)));
      expect(ours).toEqual(real);
    });
  });

  skipIf(releaseOnly).test(
    'the legacy format',
    async () => {
      const sent = calls.filter(({ method, path }) => method === 'GET' && !path.includes('timeoutSeconds')).slice(-16);
      for (const logs of await record('legacy', sent)) {
        const [ours, real] = logs.map((lines) => lines.map((line) => line.replace(/^\S+| ip="1[27]\S+/g, '')));
        expect(ours).toEqual(real);
      }
    },
    120_000,
  );

  skipIf(releaseOnly).describe('invalid settings', () => {
    test.each([
      ...invalidPolicies.map((text) => ({ text, more: {} })),
      ...invalidFlags.map((more) => ({ text: `${header}rules: [{level: None}]`, more })),
    ])(
      'refuses %j',
      async ({ text, more }) => {
        const flags = flagsFor(text, more);
        const log = await startRealServer(found.path!, folder, flags).then(({ stop }) => stop(), String);
        const message = JSON.parse(/"command failed" err=(".*")/.exec(`${log}`)![1]!);
        await expect(ourSettings(flags)).rejects.toThrow(new Error(message));
      },
      60_000,
    );
  });
});
