import { messageOf } from '../../../src/base/lib/errors.ts';
import type { Deployment } from '../../../src/kubernetes/api/generated/types.ts';
import type { Check, Look } from '../../../src/lessons/check.ts';
import type { KubectlIo } from '../../../src/tools/kubectl/io.ts';
import { buildKustomization } from '../../../src/tools/kubectl/kustomize/build.ts';
import { criterion, must, rolledOut, same, sameImage, templateOf } from '../../_helpers/criteria.ts';
import { selectsOnly } from '../../_helpers/network.ts';
import { filesUnchanged } from '../../_helpers/unchanged.ts';

/** Builds one of the task's directories, and lists the files that were read. */
async function build(look: Look, directory: string) {
  const files: string[] = [];
  const readFile = async (path: string) => {
    files.push(path);
    return look.file(path);
  };
  // The loader lists a path only to tell whether it is a directory.
  const io = { files: { read: readFile, list: async () => [] }, stderr() {} } as unknown as KubectlIo;
  const objects = await buildKustomization(io, `${look.values.ns}/${directory}`).catch(messageOf);
  must(typeof objects !== 'string', `The directory ${directory} does not build: ${objects}`);
  const spec = (objects.find(({ kind }) => kind === 'Deployment') as unknown as Deployment | undefined)?.spec;
  const containers = spec?.template.spec?.containers;
  must(spec && containers, `The directory ${directory} builds no Deployment.`);
  return { objects, spec, containers, files };
}

export const checks: Record<string, Check> = {
  overlay: criterion(async (look, { ns, app, env = '', replicas }) => {
    await filesUnchanged(look, 'base');
    const { objects, spec, containers, files } = await build(look, env);
    must(
      files.some((path) => path.includes(`${ns}/base/`)),
      'The overlay does not use the base.',
    );
    same(
      'What the overlay builds',
      objects
        .map(({ kind }) => kind)
        .sort()
        .join(', '),
      'Deployment, Service',
    );
    for (const { kind, metadata } of objects) {
      same(`The name of the overlay's ${kind}`, metadata.name, `${env}-${app}`);
      same(`The namespace of the overlay's ${kind}`, metadata.namespace, ns);
      same(`The label environment of the overlay's ${kind}`, metadata.labels?.environment, env);
    }
    same('The number of replicas in the overlay', spec.replicas, replicas);
    for (const container of containers) sameImage(container, 'nginx:1.27');
  }),
  running: criterion(async (look, { app, env, replicas }) => {
    const name = `${env}-${app}`;
    sameImage((await templateOf(look, name)).container, 'nginx:1.27');
    await selectsOnly(look, name, await rolledOut(look, name, replicas));
  }),
};
