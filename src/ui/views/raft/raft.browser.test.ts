// Steps a real three-member etcd in workers, and compares the view with each member's own state and with the trace.

import { afterAll, afterEach, beforeAll, beforeEach, expect, test, vi } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import { etcdApi } from '../../../cluster/etcd-api.ts';
import type { MemberInspection } from '../../../kubernetes/etcd/server/inspect.ts';
import { rewindOf } from '../../rewind/rewind.svelte.ts';
import { pause } from '../../state/page-time.ts';
import { openRealPage, type RealPage, startTimeoutMs } from '../../testing/real-cluster.ts';

vi.setConfig({ testTimeout: 240_000, hookTimeout: startTimeoutMs });
const names = ['etcd-1', 'etcd-2', 'etcd-3'];
let real: RealPage;
let beforeOpening: number;
let leader: string;
let candidate: string;
let voter: string;

const eventually = <T>(check: () => T) => vi.waitFor(check, { timeout: 60_000 });
const inspect = async (name: string) => (await real.cluster.inspect(name)) as unknown as MemberInspection;
const all = (selector: string) => [...document.querySelectorAll<HTMLElement>(`section[aria-label="Raft"] ${selector}`)];
const titles = (selector: string) => all(selector).map(({ title }) => title);
const logOf = (name: string, selector: string) => titles(`[aria-label="Log of ${name}"] ${selector}`);
const caption = () => all('footer .caption')[0]?.textContent;

async function expectViewMatchesMembers() {
  const members = (await Promise.all(names.map(inspect))).filter(Boolean);
  const [newest] = members.filter(({ role }) => role === 'leader').sort((a, b) => b.term - a.term);
  for (const { name, role, term, commit, vote, log } of members) {
    const text = titles('.member .name')[names.indexOf(name)];
    expect(text).toContain(`${name}: ${role.replace('preC', 'pre-c')}, term ${term}, commit ${commit}`);
    expect(text?.match(/voted for ([\w-]+)/)?.[1] ?? '').toBe(vote);
    const peer = newest?.peers.find((each) => each.name === name);
    if (peer) expect(text).toContain(`match ${peer.match}, next ${peer.next}`);
    const entries = logOf(name, '.entry');
    expect(entries.length).toBeGreaterThan(0);
    for (const entry of log) {
      const drawn = entries.find((title) => title.startsWith(`Entry ${entry.index},`));
      if (drawn) expect(drawn).toContain(`term ${entry.term}, ${entry.index > commit ? 'un' : ''}committed`);
    }
    const roles = real.cluster.trace
      .events({ gates: ['raft'], component: name })
      .flatMap(({ intents = [] }) => intents);
    expect(roles.at(-1)).toEqual({ type: 'changeRole', role, term });
  }
}

async function press(name: string) {
  const button = all('button').find((each) => (each.ariaLabel ?? each.textContent) === name);
  expect(button, name).toBeDefined();
  button?.click();
  await pause(0);
  await eventually(() => expect(document.querySelector('[aria-label="Raft"][aria-busy="false"]')).not.toBeNull());
  await eventually(expectViewMatchesMembers);
}

async function choose(message: string) {
  await eventually(() => expect(titles('.message').join()).toContain(message));
  all('.message')
    .find(({ title }) => title.startsWith(message))
    ?.click();
  await eventually(() => expect(all('.prompt')[0]?.textContent).toContain(message));
}

async function deliver(message: string) {
  await choose(message);
  await press('Step Raft');
}

beforeAll(async () => {
  await page.viewport(1440, 900);
  real = await openRealPage({ nodes: 1, etcd: 3 });
  await real.shell('kubectl create configmap earlier');
  beforeOpening = real.cluster.clock.now();
  await eventually(() => expect(real.cluster.clock.now()).toBeGreaterThan(beforeOpening + 1500));
});
afterAll(() => real.close());

// Each test begins paused, just after a heartbeat, with one leader and equal logs.
beforeEach(async () => {
  real.workspace.layout.showView('raft');
  await eventually(() => expect(all('.member')).toHaveLength(3));
  await eventually(async () => {
    await press('Step Raft');
    await press('Deliver all');
    const members = await Promise.all(names.map(inspect));
    leader = members.find(({ role }) => role === 'leader')?.name ?? 'none';
    for (const member of members) expect(member).toMatchObject({ leader, commit: members[0]?.lastIndex });
    expect(all('.message')).toEqual([]);
  });
  [candidate = '', voter = ''] = names.filter((name) => name !== leader);
});
afterEach(() => real.cluster.conductor.resume());

test('a write is replicated by the page’s own steps, and its entry selects the object', async () => {
  let done = false;
  const created = real.shell('kubectl create configmap settings').finally(() => {
    done = true;
  });
  const stepped = new Set<string | undefined>();
  await eventually(() => {
    stepped.add(real.cluster.conductor.step()?.event.gate);
    expect(done).toBe(true);
  });
  await created;
  expect(stepped).toContain('raft send');
  await press('Deliver all');
  real.workspace.selection.selectObject('ConfigMap', 'default', 'settings');
  await eventually(() =>
    expect(logOf(leader, '[aria-current="true"]').join()).toContain('/configmaps/default/settings'),
  );
  const [entry] = all('[aria-current="true"]');
  real.workspace.selection.select(undefined);
  entry?.click();
  expect(real.workspace.selection.current).toMatchObject({ kind: 'ConfigMap', name: 'settings' });
  real.workspace.selection.select(undefined);
});

test('linearizable reads wait only if they are held, and leaving the view releases them', async () => {
  const list = (query = '') => real.shell(`kubectl get --raw '/api/v1/namespaces/default/configmaps${query}'`);
  await list();
  await page.getByLabelText('Hold reads').click();
  await press('Step Raft');
  await press('Deliver all');
  await list('?resourceVersion=0');
  const read = list();
  await eventually(() => expect(titles('.message').join()).toMatch(/ReadIndex|confirm a read/));
  real.workspace.layout.showView('cluster');
  expect(await read).toContain('earlier');
  expect(real.cluster.conductor.state.waiting.map(({ event }) => event.gate)).not.toContain('raft send');
});

test('a pre-vote does not disturb a healthy leader', async () => {
  await press(`Time out ${candidate}`);
  await deliver(`${candidate} → ${voter}: PreVote`);
  expect(caption()).toContain(`${voter} ignored the request`);
});

test('rewinding says what was not recorded', async () => {
  const rewind = rewindOf(real.workspace);
  rewind.look(beforeOpening);
  await eventually(() => expect(caption()).toContain('were not recorded'));
  await expect.element(page.getByRole('button', { name: 'Step Raft' })).toBeDisabled();
  rewind.now();
  await eventually(expectViewMatchesMembers);
});

test('the figure is one tab stop with arrow keys', async () => {
  expect(all('.figure button:enabled').filter(({ tabIndex }) => tabIndex === 0)).toHaveLength(1);
  all('.member')[0]?.focus();
  await userEvent.keyboard('{ArrowRight}');
  expect(document.activeElement).toBe(all('.member')[1]);
});

test('while the cluster runs, the log does not move under the keyboard focus', async () => {
  const indexes = () => all('.indexes')[0]?.textContent;
  await userEvent.tab();
  const entry = all('.entry').at(-1)!;
  entry.focus();
  const before = indexes();
  const entryIndex = () => /^Entry \d+/.exec(entry.title)?.[0];
  const focusedIndex = entryIndex();
  real.cluster.conductor.resume();
  const { commit } = await inspect(leader);
  await real.shell('kubectl create configmap while-focused');
  const shownCommit = () => Number(/commit (\d+)/.exec(titles('.member .name')[names.indexOf(leader)] ?? '')?.[1]);
  await eventually(() => expect(shownCommit()).toBeGreaterThan(commit));
  expect(indexes()).toBe(before);
  expect(entryIndex()).toBe(focusedIndex);

  entry.blur();
  await eventually(() => expect(indexes()).not.toBe(before));
});

test('an isolated leader is voted out, and its uncommitted entries are replaced', async () => {
  const { term } = await inspect(leader);
  await press(`Isolate ${leader}`);
  await press(`Write to ${leader}`);
  await press(`Write to ${leader}`);
  await press('Deliver all');
  expect(logOf(leader, '.uncommitted').join()).toMatch(/put x=1.*put x=2/);

  await press(`Time out ${candidate}`);
  await choose(`${candidate} → ${voter}: PreVote`);
  await press('Drop');
  await press('Deliver all');
  expect(await inspect(candidate)).toMatchObject({ role: 'preCandidate', term });

  await press(`Time out ${candidate}`);
  await deliver(`${candidate} → ${voter}: PreVote for term ${term + 1}`);
  await deliver(`${voter} → ${candidate}: Pre-vote granted`);
  expect(await inspect(candidate)).toMatchObject({ role: 'candidate', term: term + 1 });
  await deliver(`${candidate} → ${voter}: RequestVote`);
  expect((await inspect(voter)).vote).toBe(candidate);
  await deliver(`${voter} → ${candidate}: Vote granted`);
  expect(all('.member.leader')).toHaveLength(2);
  await press('Deliver all');

  await press(`Heal ${leader}`);
  for (let i = 0; i < 60 && !logOf(leader, 'del').join().includes('x=1'); i++) await press('Step Raft');
  // A write of the cluster's own may have been replaced too.
  expect(logOf(leader, 'del').join()).toMatch(/Replaced: put x=1.*Replaced: put x=2/);
  expect((await inspect(leader)).log).toEqual((await inspect(candidate)).log);

  await eventually(async () => {
    await page.getByRole('button', { name: 'Previous Raft step' }).click();
    expect(logOf(leader, '.uncommitted').join()).toContain('x=1');
  });

  real.cluster.conductor.resume();
  const { kvs = [] } = await eventually(() => etcdApi(real.cluster, leader).range({ key: 'x' }));
  expect(kvs).toEqual([]);
});

test('timers alone replace a killed leader, which rejoins while paused', async () => {
  await press(`Kill ${leader}`);
  await eventually(() => expect(all('.member.stopped')).toHaveLength(1));
  for (let i = 0; i < 200 && all('.member.leader').length === 0; i++) await press('Step Raft');
  expect(all('.member.leader')).toHaveLength(1);
  await press(`Start ${leader}`);
  await eventually(async () => {
    await press('Step Raft');
    await press('Deliver all');
    expect((await inspect(leader)).log).toEqual((await inspect(voter)).log);
  });
});
