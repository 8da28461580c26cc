// Finds the classes in a course's manifests that nothing in the cluster serves, as when they were copied from a cloud.

import { diskDriver, fileDriver, localPathProvisioner } from '../../kubernetes/client/component-helpers/disk-driver.ts';
import { noProvisioner } from '../../kubernetes/client/component-helpers/volumes.ts';
import type { CourseObject } from '../../lessons/courses/published.ts';
import { LessonWarning } from '../../lessons/format/lesson-warning.ts';
import { ingressController } from '../../shell/addons/registry.ts';

const provisioners = [diskDriver, fileDriver, localPathProvisioner, noProvisioner];
const controllerName = `k8s.io/${ingressController}`;

export function* unservedClasses(objects: readonly CourseObject[]): Generator<LessonWarning> {
  for (const { file, line, object } of objects) {
    const warning = (problem: string) => new LessonWarning(file, line, problem);
    const { provisioner } = object;
    const controller = object.spec?.['controller'];
    if (object.kind === 'StorageClass' && typeof provisioner === 'string' && !provisioners.includes(provisioner))
      yield warning(
        `the cluster has no provisioner ${provisioner}, so this class's PVCs stay Pending: use ${diskDriver}`,
      );
    if (object.kind === 'IngressClass' && typeof controller === 'string' && controller !== controllerName)
      yield warning(
        `the cluster has no controller ${controller}, so this class's Ingresses are not served: use ${controllerName}`,
      );
  }
}
