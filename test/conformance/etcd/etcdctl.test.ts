// Runs the same scripts with bash, etcdctl and etcd, and with Drydock's shell, etcdctl and etcd.

import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { startEtcdTerminal } from '../../support/etcd-terminal.ts';
import { hasRealEtcd, type RealEtcd, startRealEtcd } from '../../support/real-etcd.ts';
import { cases, differences } from './etcdctl-cases.ts';

/**
 * Masks what varies between two etcds: log lines, addresses, IDs, hashes, sizes, times, Raft positions and column
 * widths.
 */
const mask = (text: string) =>
  text
    .replace(/^\{"level".*\n/gm, '')
    .replace(/\b\w+:\/\/[\w.:-]+/g, 'URL')
    .replace(/\b(n1|etcd-1)\b/g, 'NAME')
    .replace(/\b(?!0{8})[\da-f]{7,20}\b/g, 'ID')
    .replace(/[\d.]+ k?B\b/g, 'SIZE')
    .replace(/[\d.]+[mµ]s\b|(?<=took\W+|true \| +)[\d.]+s/gi, 'TIME')
    .replace(/("(?:raft\w+|dbSize\w*)" ?: ?)\d+/gi, '$1N')
    .replace(/(remaining\(|"ttl" ?: ?)4\d\d/gi, '$1500')
    .replace(/^[+|].*/gm, (line) => line.replace(/([ -])\1+/g, '$1'))
    .replace(/false((, | \| )\d+){3}/g, 'false RAFT');

const missing =
  (!hasRealEtcd() || spawnSync('etcdctl', ['version']).status !== 0) && 'etcd and etcdctl are not installed';

skipIf(missing).describe('etcdctl', () => {
  let etcd: RealEtcd;
  let terminal: Awaited<ReturnType<typeof startEtcdTerminal>>;
  let cwd: string;

  beforeAll(async () => {
    cwd = mkdtempSync(join(tmpdir(), 'etcdctl-'));
    [etcd, terminal] = await Promise.all([startRealEtcd(), startEtcdTerminal(1)]);
  });
  afterAll(async () => {
    await etcd?.stop();
    if (cwd) rmSync(cwd, { recursive: true });
  });

  async function runBoth(script: string) {
    const at = (endpoint?: string) =>
      `(e() { etcdctl --endpoints=${endpoint} --dial-timeout=30s --command-timeout=30s "$@"; }\n${script}\n)`;
    const real = spawnSync('bash', ['--norc', '-c', at(etcd.endpoints[0])], {
      cwd,
      env: { PATH: process.env.PATH },
      encoding: 'utf8',
      timeout: 60_000,
    });
    const ours = await terminal.sh(at('http://etcd-1:2379'));
    return [ours, { ...real, code: real.status }].map(({ code, stdout, stderr }) => ({
      code,
      stdout: mask(stdout),
      stderr: mask(stderr),
    }));
  }

  test.each(cases)('%s', async (script) => {
    const [ours, real] = await runBoth(script);
    expect(ours).toEqual(real);
  });

  test.each(Object.entries(differences))('%s differs: %s', async (script) => {
    const [ours, real] = await runBoth(script);
    expect(ours).not.toEqual(real);
  });
});
