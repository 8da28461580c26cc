// Accepts the GatewayClasses that name this controller, and protects them from deletion while Gateways use them.

import { formatTime } from '../../../kubernetes/api/time.ts';
import { referenceTo } from '../../../kubernetes/client/index.ts';
import { ensureStatus } from '../../shared/owned.ts';
import type { AddonContext } from '../../shared/run-controllers.ts';
import { gatewayClasses, gateways } from '../api.ts';
import { classConditions } from '../model/status.ts';
import { classFinalizer } from '../names.ts';

export function addClassController({ env, client, informers, controller }: AddonContext, controllerName: string): void {
  const classInformer = informers.of(gatewayClasses);
  const gatewayInformer = informers.of(gateways);

  controller('gatewayclass-controller', async (name, context) => {
    const cached = classInformer.lister.getByKey(name);
    if (cached?.spec.controllerName !== controllerName) return;
    const conditions = classConditions(cached, formatTime(env.clock.now()));
    const gatewayClass = await ensureStatus(client, context, gatewayClasses, cached, { conditions });

    const { finalizers = [], deletionTimestamp } = gatewayClass.metadata;
    const inUse = gatewayInformer.lister.list().some(({ spec }) => spec.gatewayClassName === name);
    const hasFinalizer = finalizers.includes(classFinalizer);
    if (hasFinalizer === inUse) return;
    // A finalizer cannot be added to an object that is being deleted.
    if (inUse && deletionTimestamp) return;
    await context.plan({ subject: referenceTo(gatewayClass), intent: { type: 'setClassFinalizer', inUse } });
    const next = inUse ? [...finalizers, classFinalizer] : finalizers.filter((each) => each !== classFinalizer);
    await client.update(
      gatewayClasses,
      { ...gatewayClass, metadata: { ...gatewayClass.metadata, finalizers: next } },
      context,
    );
  })
    .watch(classInformer)
    .watch(gatewayInformer, ({ spec }) => [spec.gatewayClassName]);
}
