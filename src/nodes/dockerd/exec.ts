// Starts a further process in a running container.

import type { Process } from '../../kubernetes/cri/runtime.ts';
import { environmentOf, formatEnvironment } from '../image-builder/metadata.ts';
import { imageUser } from '../image-store/image-user.ts';
import type { ExecRequest } from '../machine/agent.ts';
import { execRequest, started } from '../v86/containers/exec.ts';
import { asProcess } from '../v86/containers/process.ts';
import type { DockerdProcesses } from './api.ts';
import type { Daemon } from './daemon.ts';

export async function exec(
  { containers }: Daemon,
  reference: string,
  { command, tty, stdin, env, user, workdir }: Parameters<DockerdProcesses['exec']>[1],
): Promise<Process> {
  const { agent } = containers;
  const container = containers.findRunning(reference);
  const defaults = execRequest(container, command, tty);
  const request: ExecRequest = {
    ...defaults,
    env: formatEnvironment(environmentOf({ Env: [...defaults.env, ...env] })),
    cwd: workdir || defaults.cwd,
    stdin,
  };
  if (user) {
    const { uid, gid } = await imageUser(agent, { ...container.image, config: { User: user } });
    Object.assign(request, { uid, gid, groups: [] });
  }
  if (tty) request.terminal = { columns: 80, rows: 24 };

  containers.egress.watch(containers.find(reference).record);
  const stream = agent.exec(request);
  await started(stream, command);
  return asProcess(stream);
}
