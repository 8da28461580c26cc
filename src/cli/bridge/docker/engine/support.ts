// Which engines can run Docker nodes.

import type { EngineVersion } from '../../../../nodes/docker/client/client.ts';

/** The response to GET /info. */
export interface EngineInfo {
  /** The hostname of the engine's computer. */
  Name: string;
  DockerRootDir: string;
  OperatingSystem: string;
  NCPU: number;
  MemTotal: number;
  /** Like "name=seccomp,profile=default". */
  SecurityOptions?: string[] | null;
}

/** Docker 20.10 introduced CgroupnsMode, which the node's container needs. */
const oldestApiMinor = 41;
const architectures = ['amd64', 'arm64'];
const useRootful = 'Use a Docker engine that runs as root, and select it with "docker context use" or DOCKER_HOST';

/** Throws with the reason and a remedy if the engine is not supported. */
export function checkSupport(socketPath: string, version: EngineVersion, info: EngineInfo): void {
  const problem = problemOf(version, info);
  if (problem) throw new Error(`the engine at unix://${socketPath} ${problem}`);
}

function problemOf({ Version, ApiVersion, Os, Arch, Components }: EngineVersion, info: EngineInfo): string | undefined {
  const hasOption = (name: string) => info.SecurityOptions?.some((option) => option.split(',')[0] === `name=${name}`);
  if (Components?.some(({ Name }) => Name === 'Podman Engine'))
    return `is Podman ${Version}, whose Docker API imports images and removes containers differently, so nodes cannot run on it. ${useRootful}`;
  if (Number(ApiVersion.split('.')[1]) < oldestApiMinor) return `is Docker ${Version}: upgrade it to 20.10 or newer`;
  if (Os !== 'linux') return `runs ${Os} containers: switch it to Linux containers`;
  if (!architectures.includes(Arch)) return `is linux/${Arch}: use an engine on linux/amd64 or linux/arm64`;
  if (hasOption('rootless'))
    return `is rootless Docker, in which a node can neither create its network device nor enter the engine's namespaces to mount volumes. ${useRootful}`;
  if (hasOption('userns'))
    return 'remaps user IDs, so a node cannot share the host\'s PID namespace to reach its pods: remove "userns-remap" from its daemon.json, or use another engine';
  return undefined;
}
