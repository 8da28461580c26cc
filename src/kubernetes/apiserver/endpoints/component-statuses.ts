// ComponentStatuses are not stored: each request probes the components (pkg/registry/core/componentstatus).

import { messageOf } from '../../../base/lib/errors.ts';
import type { ComponentServer } from '../config.ts';
import type { Core } from '../server/core.ts';
import type { Entry } from '../storage/entry.ts';
import { UnstoredEntry } from './unstored-entry.ts';

type Dependencies = Pick<Core, 'env' | 'config'>;

/** Probe timeout in ms, as upstream. */
const timeoutMs = 20_000;

async function probe(
  { env }: Pick<Core, 'env'>,
  { name, url, fetch = env.network.fetch }: ComponentServer,
): Promise<Entry> {
  const giveUp = new AbortController();
  const stop = env.clock.after(timeoutMs, () => giveUp.abort(new Error('context deadline exceeded')));
  const condition = await fetch(url, { signal: giveUp.signal })
    .then(async (response) => healthCondition(response.status, await response.text()))
    .catch((error: unknown) => ({ status: 'False', message: `Get "${url}": ${reasonOf(error)}` }));
  stop();
  const status = {
    kind: 'ComponentStatus',
    apiVersion: 'v1',
    metadata: { name },
    conditions: [{ type: 'Healthy', ...condition }],
  };
  return new UnstoredEntry(status);
}

/** Interprets a health response. etcd returns JSON, the other components plain text. */
function healthCondition(code: number, body: string): { status: string; message: string } {
  const healthy = code === 200 && !body.includes('"health":"false"');
  return { status: healthy ? 'True' : 'False', message: healthy ? 'ok' : body };
}

function reasonOf(error: unknown): string {
  const message = messageOf(error);
  const refused = /connect ECONNREFUSED (\S+)/.exec(message)?.[1];
  return refused ? `dial tcp ${refused}: connect: connection refused` : message;
}

/** Probes all components, sorted by name. */
export async function componentStatuses(core: Dependencies): Promise<Entry[]> {
  const servers = [...(core.config.components ?? [])].sort((a, b) => (a.name < b.name ? -1 : 1));
  return Promise.all(servers.map((server) => probe(core, server)));
}

/** Returns undefined for an unknown component. */
export async function componentStatus(core: Dependencies, name: string): Promise<Entry | undefined> {
  const server = core.config.components?.find((each) => each.name === name);
  return server && probe(core, server);
}
