import type { Check } from '../../../src/lessons/check.ts';
import { criterion, given, literalOf, original, rolledOut, same, saved, templateOf } from '../../_helpers/criteria.ts';
import { sameFields } from '../../_helpers/unchanged.ts';

export const checks: Record<string, Check> = {
  image: criterion(async (look, { broken }) => {
    same('The text of image.txt', await saved(look, 'image.txt'), broken);
  }),
  revision: criterion(async (look, { app, ...values }) => {
    await original(look, 'Deployment', app);
    const first = given(look, 'Deployment', app)!.spec.template.spec!;
    const env = [
      { name: 'RELEASE', value: values['target.release'] },
      { name: 'WORKERS', value: values['target.workers'] },
    ];
    const wanted = { ...first, containers: [{ ...first.containers[0], image: values['target.image'], env }] };
    sameFields('The pod template is not that of the revision', (await templateOf(look, app)).pod, wanted);
  }),
  ready: criterion(async (look, { app, 'target.release': release }) => {
    same('RELEASE', literalOf((await templateOf(look, app)).container, 'RELEASE'), release);
    await rolledOut(look, app);
  }),
};
