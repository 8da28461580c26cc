// The image of sandboxes and the node's container. It contains only the agent, and is imported without a registry.

import { createHash } from 'node:crypto';
import { gunzipSync } from 'node:zlib';
import { packTar } from 'modern-tar';
import { Serial } from '../../../base/lib/async/serial.ts';
import { getOrInsert } from '../../../base/lib/maps.ts';
import { RuntimeError } from '../../../kubernetes/cri/runtime.ts';
import { programs } from '../agent/program.ts';
import { type DockerClient, ifExists } from '../client/client.ts';
import { followProgress } from '../client/progress.ts';

export const agentRepository = 'drydock/agent';
const agentImages = new WeakMap<DockerClient, AgentImage>();
/** Serialized per engine: a concurrent import would remove the tag from the first one's image. */
const imports = new Map<string, Serial>();

/** The image's id; it is loaded if this engine does not have it, as after a prune. */
export function ensureAgentImage(docker: DockerClient): Promise<string> {
  return getOrInsert(imports, docker.socketPath, () => new Serial()).run(() => findOrImport(docker));
}

interface AgentImage {
  program: Uint8Array;
  tag: string;
  name: string;
}

/** The agent for the engine's architecture, and the image's name, which depends on it. Rejects if there is none. */
export async function agentImage(docker: Pick<DockerClient, 'json'>): Promise<AgentImage> {
  const { Os = 'linux', Arch } = await docker.json<{ Os?: string; Arch: string }>('GET', '/version');
  const packed = Os === 'linux' && programs[Arch];
  if (!packed)
    throw new RuntimeError(
      'FailedPrecondition',
      `a Docker host must be linux/amd64 or linux/arm64; this one is ${Os}/${Arch}`,
    );
  const program = gunzipSync(Buffer.from(packed, 'base64'));
  const tag = createHash('sha256').update(program).digest('hex').slice(0, 16);
  return { program, tag, name: `${agentRepository}:${tag}` };
}

async function findOrImport(docker: DockerClient): Promise<string> {
  const image = agentImages.get(docker) ?? (await agentImage(docker));
  agentImages.set(docker, image);
  const { program, tag, name } = image;
  const inspect = () => docker.json<{ Id: string }>('GET', `/images/${name}/json`);
  const found = await ifExists(inspect());
  if (found) return found.Id;
  const directories = ['dev', 'etc', 'proc', 'sys', 'tmp'].map((name) => ({
    header: { name: `${name}/`, type: 'directory' as const, mode: 0o755, size: 0 },
  }));
  const body = await packTar([
    ...directories,
    { header: { name: 'agent', type: 'file', mode: 0o755, size: program.length }, body: program },
  ]);
  const query = { fromSrc: '-', repo: agentRepository, tag, changes: 'ENTRYPOINT ["/agent"]' };
  await followProgress(await docker.open('POST', '/images/create', { query, body }));
  return (await inspect()).Id;
}
