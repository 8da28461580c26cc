import type { Check } from '../../../src/lessons/check.ts';
import { criterion, mountAt, must, same, templateOf } from '../../_helpers/criteria.ts';
import { stillRuns } from '../../_helpers/unchanged.ts';

export const checks: Record<string, Check> = {
  identity: criterion(async (look, { app, user, group }) => {
    const { pod, container } = await templateOf(look, app);
    const { runAsUser, runAsGroup } = { ...pod.securityContext, ...container.securityContext };
    same('The effective runAsUser', runAsUser, user);
    same('The effective runAsGroup', runAsGroup, group);
    await stillRuns(look, app);
  }),
  privileges: criterion(async (look, { app }) => {
    const { securityContext } = (await templateOf(look, app)).container;
    must(!securityContext?.privileged, 'The container is privileged.');
    same('allowPrivilegeEscalation', securityContext?.allowPrivilegeEscalation, false);
  }),
  capabilities: criterion(async (look, { app, capability }) => {
    const { add, drop } = (await templateOf(look, app)).container.securityContext?.capabilities ?? {};
    must(
      drop?.some((each) => each.toUpperCase() === 'ALL'),
      `The container drops ${drop?.join(', ') || 'nothing'}; expected ALL.`,
    );
    same('capabilities.add', add?.join(', '), capability);
  }),
  files: criterion(async (look, { app }) => {
    const { pod, container } = await templateOf(look, app);
    same('readOnlyRootFilesystem', container.securityContext?.readOnlyRootFilesystem, true);
    const { mount, volume } = mountAt(pod, container, '/tmp');
    must(volume.emptyDir && !mount.readOnly, `The volume ${volume.name} at /tmp is not a writable emptyDir.`);
  }),
};
