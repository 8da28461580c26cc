// The image of sandboxes and the node's container. It contains only the agent, and is imported without a registry.

import { createHash } from 'node:crypto';
import { gunzipSync } from 'node:zlib';
import { packTar } from 'modern-tar';
import { RuntimeError } from '../../runtime.ts';
import { programs } from '../agent/program.ts';
import { type Engine, EngineError } from '../client/client.ts';
import { followProgress } from '../client/progress.ts';

const repository = 'drydock/agent';
const imageIds = new WeakMap<Engine, Promise<string>>();

/** The image's id; it is loaded if this engine does not have it. */
export function ensureAgentImage(engine: Engine): Promise<string> {
  let id = imageIds.get(engine);
  if (!id) {
    id = find(engine);
    id.catch(() => imageIds.delete(engine));
    imageIds.set(engine, id);
  }
  return id;
}

/** The agent for the engine's architecture, and the image's name, which depends on it. Rejects if there is none. */
export async function agentImage(
  engine: Pick<Engine, 'json'>,
): Promise<{ program: Uint8Array; tag: string; name: string }> {
  const { Os = 'linux', Arch } = await engine.json<{ Os?: string; Arch: string }>('GET', '/version');
  const packed = Os === 'linux' && programs[Arch];
  if (!packed)
    throw new RuntimeError(
      'FailedPrecondition',
      `a Docker host must be linux/amd64 or linux/arm64; this one is ${Os}/${Arch}`,
    );
  const program = gunzipSync(Buffer.from(packed, 'base64'));
  const tag = createHash('sha256').update(program).digest('hex').slice(0, 16);
  return { program, tag, name: `${repository}:${tag}` };
}

async function find(engine: Engine): Promise<string> {
  const { program, tag, name } = await agentImage(engine);
  const inspect = () => engine.json<{ Id: string }>('GET', `/images/${name}/json`);
  try {
    return (await inspect()).Id;
  } catch (error) {
    if (!(error instanceof EngineError) || error.status !== 404) throw error;
  }
  const directories = ['dev', 'etc', 'proc', 'sys', 'tmp'].map((name) => ({
    header: { name: `${name}/`, type: 'directory' as const, mode: 0o755, size: 0 },
  }));
  const body = await packTar([
    ...directories,
    { header: { name: 'agent', type: 'file', mode: 0o755, size: program.length }, body: program },
  ]);
  const query = { fromSrc: '-', repo: repository, tag, changes: 'ENTRYPOINT ["/agent"]' };
  await followProgress(await engine.open('POST', '/images/create', { query, body }));
  return (await inspect()).Id;
}
