// Compares what the agent loads with what the real nft loads from the same scripts, in network namespaces that this
// file creates. Needs root and nft. NFTABLES_RUNS=200 makes the seeded comparison longer.

import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { skipIf } from '../../../base/lib/testing/skip.ts';
import { renderRemoval, renderTable } from '../../../kubernetes/proxy/nft.ts';
import { renderChange } from '../../../kubernetes/proxy/nft-change.ts';
import { programs } from '../agent/program.ts';
import type { DockerHost } from '../host/host.ts';
import { compile } from '../nftables/compile.ts';
import { withFewerModules } from '../nftables/modules.ts';
import { type Command, parseScript } from '../nftables/script.ts';
import { NodeRules } from './node-rules.ts';
import { policyScript, sampleScripts, tableOf } from './testing/nft-scripts.ts';

const numRuns = Number(process.env['NFTABLES_RUNS'] ?? 8);
const generated = Object.entries(await sampleScripts(numRuns));

const addresses = { ip: '10.244.1.2', network: { nodeIp: '172.18.0.2' } };
const rewrite = (command: Command) => withFewerModules(command, [addresses.ip, addresses.network.nodeIp]);

/** The script for nft, with the rules that a Docker node has instead. */
function rewritten(script: string): string {
  const rules = new Set(parseScript(script).filter(({ kind }) => kind === 'rule'));
  return [...rules].reduce((text, rule) => text.replace(rule.body, () => rewrite(rule).body), script);
}

/** Rules on a mock kernel, which rejects the first message that has one of these expressions or chain types. */
function rulesWithout(missing: string[]): NodeRules {
  const exec = () => {
    const stdout = new TransformStream<string, Uint8Array>({
      transform: (line, controller) => controller.enqueue(Buffer.from(line)),
    });
    const writer = stdout.writable.getWriter();
    const write = (batch: Buffer) => {
      for (let at = 0; at < batch.length; at += batch.readUInt32LE(at)) {
        const message = batch.subarray(at, at + batch.readUInt32LE(at));
        if (missing.some((name) => message.includes(`\0${name}\0`)))
          return writer.write(`${message.readUInt32LE(8)} No such file or directory\n`);
      }
    };
    const result = Promise.resolve(new Map([['exit', '0']]));
    return { stdout: stdout.readable, stderr: new Blob([]).stream(), write, end: () => writer.close(), result };
  };
  const node = { ...addresses, agent: { exec } };
  return new NodeRules({ docker: { log() {} }, node: async () => node } as unknown as DockerHost);
}

test.each(generated)('the scripts for %s load without nft_numgen, nft_fib and nft_counter', async (_, scripts) => {
  const rules = rulesWithout(['numgen', 'fib', 'counter']);
  for (const script of scripts) await expect(rules.apply(script)).resolves.toBeUndefined();
});

test.each([
  ['ct', 'nft_ct'],
  ['masq', 'nft_masq'],
  ['nat', 'nft_chain_nat'],
  ['reject', 'nft_reject_ipv4'],
])('a kernel without "%s" is reported to lack %s', (expression, module) =>
  expect(rulesWithout([expression]).apply(renderTable(tableOf([{ endpoints: 1 }])))).rejects.toThrow(
    `the module ${module} is probably missing`,
  ),
);

test.each([
  ['numgen random mod 1 vmap { 0 : goto a }', 'meta random vmap { 0-4294967295 : goto a }'],
  [
    'numgen random mod 3 vmap { 0 : goto a, 1 : goto b, 2 : goto c }',
    'meta random vmap { 0-1431655764 : goto a, 1431655765-2863311529 : goto b, 2863311530-4294967295 : goto c }',
  ],
  ['fib daddr type != local return', 'ip daddr != { 127.0.0.0/8, 10.244.1.2, 172.18.0.2 } return'],
  ['fib saddr type local goto a', 'ip saddr { 127.0.0.0/8, 10.244.1.2, 172.18.0.2 } goto a'],
  ['oifname "lo" counter return', 'oifname "lo" return'],
  ['counter drop comment "a counter b"', 'drop comment "a counter b"'],
  ['drop comment "a counter b"', 'drop comment "a counter b"'],
])('%s becomes %s', (rule, expected) => {
  expect(parseScript(`add rule ip t c ${rule}`).map(rewrite)).toMatchObject([{ body: expected }]);
});

test.each([
  'flush ruleset',
  'add table inet t',
  'table ip t { chain c {',
  'delete rule ip t c drop',
  'add rule ip t c log drop',
  'add rule ip t c th dport { 90-80 } drop',
  'add rule ip t c ct state invalid drop',
  'add rule ip t c tcp dport 65536 drop',
  'add rule ip t c ip saddr { fd00::/8 } drop',
  'add chain ip t c { type filter hook input priority 0; policy drop; }',
  'add set ip t s { type ipv4_addr; flags interval; }',
])('%s is rejected', (script) => {
  expect(() => compile(parseScript(script))).toThrow('unsupported syntax');
});

const hasNft = spawnSync('unshare', ['--net', 'nft', 'list', 'ruleset']).status === 0;

skipIf(!hasNft && 'Docker tests: needs nft and root').describe(
  'in the kernel',
  { timeout: 60_000 + numRuns * 5000 },
  () => {
    const holders: ChildProcess[] = [];
    let directory: string;

    beforeAll(() => {
      directory = mkdtempSync(join(tmpdir(), 'drydock-rules-'));
      const packed = programs[process.arch.replace('x64', 'amd64')] ?? '';
      writeFileSync(join(directory, 'agent'), gunzipSync(Buffer.from(packed, 'base64')), { mode: 0o755 });
    });
    afterAll(() => {
      for (const holder of holders) holder.kill();
      rmSync(directory, { recursive: true });
    });

    /** A process in a new network namespace. */
    async function namespace(): Promise<number> {
      const holder = spawn('unshare', ['--net', 'sh', '-c', 'echo; exec cat']);
      holders.push(holder);
      await once(holder.stdout, 'data');
      return holder.pid as number;
    }

    function exec({ command }: { command: string[] }) {
      // even a faulty agent must not change this machine's own rules
      const child = spawn('unshare', ['--net', join(directory, 'agent'), ...command.slice(1)]);
      return {
        stdout: Readable.toWeb(child.stdout),
        stderr: Readable.toWeb(child.stderr),
        write: (bytes: Uint8Array) => child.stdin.write(bytes),
        end: () => child.stdin.end(),
        result: once(child, 'exit').then(([code]) => new Map([['exit', String(code)]])),
      };
    }

    async function setUp() {
      const [hostPid, pid, pod, reference] = await Promise.all([namespace(), namespace(), namespace(), namespace()]);
      const log: string[] = [];
      const docker = { log: (line: string) => log.push(line) };
      let running = { ...addresses, hostPid, pid, agent: { exec } };
      const restart = (pid: number) => {
        running = { ...running, pid };
      };
      const host = { docker, node: async () => running } as unknown as DockerHost;
      const create = () => new NodeRules(host);
      return { hostPid, pid, pod, reference, restart, rules: create(), create, log };
    }

    function nft(pid: number, script: string): string {
      const file = join(directory, 'script');
      writeFileSync(file, script);
      return execFileSync('nsenter', [`--net=/proc/${pid}/ns/net`, 'nft', '-f', file], {
        encoding: 'utf8',
        maxBuffer: 2 ** 26,
      });
    }

    /**
     * The sorted chains and sets, without the comments of tables and sets. nft turns a set of one element into a
     * comparison.
     */
    const listing = (pid: number) =>
      nft(pid, 'list ruleset')
        .replace(/^\s*comment .*\n/gm, '')
        .replace(/(addr|addr !=|dport) \{ (\S+) \}/g, '$1 $2')
        .replace(/elements = \{([^}]*)\}/g, (_, all: string) => all.trim().split(/,\s+/).sort().join())
        .split(/\n\t(?=set|map|chain)/)
        .map((part) => part.replace(/[\s}]+$/, ''))
        .sort();

    async function expectSameAsNft(scripts: readonly string[]) {
      const { hostPid, pid, pod: restarted, reference, rules, restart } = await setUp();
      for (const script of scripts) {
        nft(reference, rewritten(script));
        await rules.apply(script);
        expect(listing(pid), script.slice(0, 5000)).toEqual(listing(reference));
      }
      restart(restarted);
      await rules.restore();
      expect(listing(restarted)).toEqual(listing(reference));
      expect(nft(hostPid, 'list ruleset')).toBe('');
    }

    test.each(generated)('%s: the node gets what nft loads, also after a restart', (_, scripts) =>
      expectSameAsNft(scripts),
    );

    test('a Service with 1,000 endpoints', () =>
      expectSameAsNft([renderTable(tableOf([{ endpoints: 1000 }])), renderRemoval('kube-proxy')]));

    test('a policy with 5,000 peers, 2,000 exceptions and 2,000 ports', () => {
      const many = <T>(length: number, item: (i: number) => T) => Array.from({ length }, (_, i) => item(i));
      const pods = many(5000, (i) => ({
        metadata: { namespace: 'shop' },
        spec: { nodeName: i < 3 ? 'node-0' : 'node-1' },
        status: { podIP: `10.244.${i >> 8}.${i & 255}` },
      }));
      const except = many(2000, (i) => `10.${i >> 7}.${(i & 127) * 2}.0/24`);
      const from = [{ podSelector: {} }, { ipBlock: { cidr: '10.0.0.0/8', except } }];
      const ports = many(2000, (i) => ({ port: 3 * i + 1, endPort: 3 * i + 2 }));
      const policy = { metadata: { namespace: 'shop' }, spec: { podSelector: {}, ingress: [{ from, ports }] } };
      return expectSameAsNft([policyScript([policy], pods)]);
    });

    test("a pod's rules are not the node's", async () => {
      const { pid, pod, rules } = await setUp();
      await rules.applyIn(pod, 'table ip t');
      await rules.restore();
      expect([listing(pod), listing(pid)]).toEqual([['table ip t {'], ['']]);
    });

    test('a restarted node gets all rules with the next change', async () => {
      const { pod: restarted, reference, restart, rules } = await setUp();
      const [before, after] = [tableOf([{ endpoints: 1 }]), tableOf([{ endpoints: 300 }])];
      await rules.apply(renderTable(before));
      restart(restarted);
      await rules.apply(renderChange(before, after));
      nft(reference, rewritten(renderTable(after)));
      expect(listing(restarted)).toEqual(listing(reference));
    });

    test('a rejected script names its command and changes nothing', async () => {
      const { pid, rules, create, log } = await setUp();
      await rules.apply('add table ip t');
      await expect(rules.apply('add chain ip t c\nadd rule ip t c jump missing')).rejects.toThrow(
        'rejected "add rule ip t c jump missing": No such file or directory',
      );
      expect(log).toEqual([expect.stringContaining('jump missing')]);
      await expect(create().apply('add chain ip t c')).rejects.toThrow('no such table: t');
      expect(listing(pid)).toEqual(['table ip t {']);
    });
  },
);
