// `docker compose create` makes a project's containers match its files, without starting them.

import type { Context } from '../../docker/client.ts';
import { type ComposeCommand, type ComposeContext, isRequested } from '../context.ts';
import { converge, prepare } from '../converge.ts';
import type { Project } from '../loader/load.ts';
import { openProject } from '../project.ts';
import { checkImageFlags } from '../pull-policy.ts';
import { convergeFlags, prepareFlags } from './flags.ts';

const scaleOption = /^(?<service>.+)=\d+$/;

function checkScaleFlags({ flags }: Context, project: Project): void {
  for (const value of flags.list('scale')) {
    const { service = '' } = scaleOption.exec(value)?.groups ?? {};
    if (!project.declared.includes(service)) {
      throw new Error(`invalid --scale option "${value}". Should be SERVICE=NUM, for a service of this project`);
    }
  }
}

/** Resolves with the project, the services that the command line selects, and their containers. */
export async function createServices(context: ComposeContext) {
  checkImageFlags(context.flags);
  const project = await openProject(context);
  checkScaleFlags(context, project);

  let keys = project.selected;
  if (context.flags.bool('no-deps')) keys = keys.filter((key) => isRequested(context, key));
  if (keys.length === 0) throw new Error('no service selected');

  await prepare(context, project, keys);
  return { project, keys, containers: await converge(context, project, keys) };
}

export const create: ComposeCommand = {
  use: 'create [SERVICE...]',
  short: 'Create and update containers, without starting them',
  flags: [...prepareFlags, ...convergeFlags],
  async action(context) {
    await createServices(context);
  },
};
