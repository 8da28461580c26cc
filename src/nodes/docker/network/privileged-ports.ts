// Ports below 1024 on a computer that does not let the engine listen on them. macOS permits users only the wildcard
// address there, which would expose the port to other computers.

import { DockerApiError, type DockerClient } from '../client/client.ts';
import { ensureAgentImage } from '../host/agent-image.ts';
import { noOperation, succeedsInContainer } from '../runtime/trial-run.ts';

export const firstUnprivilegedPort = 1024;
/** The API has no error codes. Docker Desktop passes on the errors of macOS and Windows. */
const notPermitted = /vmnetd|not allowed as current user|bind: permission denied|forbidden by its access permissions/i;

/** Port 80 becomes 20080. Applications use 8080, browsers block 10080, and node ports start at 30000. */
export const substituteFor = (port: number): number => port + 20_000;

export const isPortDenied = (error: unknown): boolean =>
  error instanceof DockerApiError && notPermitted.test(error.message);

/** Tries a port that no Service is likely to need meanwhile. False if the trial fails for another reason. */
export async function deniesPrivilegedPorts(docker: DockerClient, nodeName: string): Promise<boolean> {
  try {
    const trial = { Image: await ensureAgentImage(docker), Cmd: noOperation, port: firstUnprivilegedPort - 1 };
    await succeedsInContainer(docker, nodeName, trial);
    return false;
  } catch (error) {
    return isPortDenied(error);
  }
}
