// The program of the controller pod.

import { configMaps } from '../../../kubernetes/client/index.ts';
import type { Program } from '../../addon.ts';
import { runControllers } from '../../shared/run-controllers.ts';
import { systemNamespace } from '../api/names.ts';
import { watchConfig } from '../config/config.ts';
import { addConfigurationController } from './configuration.ts';
import { addDomainMappingController } from './domain-mapping.ts';
import { addGcController } from './gc.ts';
import { addLabeler } from './labeler.ts';
import { addLocalImageController } from './local-images.ts';
import { addRevisionController } from './revision.ts';
import { addRouteController } from './route.ts';
import { addServiceController } from './service.ts';

const controllers = [
  addServiceController,
  addConfigurationController,
  addRevisionController,
  addLocalImageController,
  addRouteController,
  addLabeler,
  addGcController,
  addDomainMappingController,
];

export const runController: Program = (env, host, apiServer) =>
  runControllers(env, host, apiServer, { name: 'controller' }, (addon) => {
    const informer = addon.informers.of(configMaps, { namespace: systemNamespace });
    const config = watchConfig(informer, (line) => addon.log('error', line));
    for (const add of controllers) add({ ...addon, config });
  });
