// The program of the webhook pod.

import { messageOf, withErrorContext } from '../../../base/lib/errors.ts';
import type { ConfigMap } from '../../../kubernetes/api/generated/types.ts';
import { DecodeError } from '../../../kubernetes/api/serializer/decode.ts';
import { configMaps } from '../../../kubernetes/client/index.ts';
import type { Program } from '../../addon.ts';
import { runControllers } from '../../shared/run-controllers.ts';
import { serveWebhooks } from '../../shared/webhook.ts';
import { systemNamespace, webhookPort } from '../api/names.ts';
import type { KnativeObject } from '../api/types.ts';
import { watchConfig } from '../config/config.ts';
import { validateConfigMap } from './config-maps.ts';
import { setDefaults } from './defaulting.ts';
import { formatErrors } from './field-errors.ts';
import { validate } from './validation.ts';

export const runWebhook: Program = (env, host, apiServer) =>
  runControllers(env, host, apiServer, { name: 'webhook' }, ({ informers, log, beforeReady }) => {
    const config = watchConfig(informers.of(configMaps, { namespace: systemNamespace }), (line) => log('error', line));
    beforeReady(() =>
      serveWebhooks(host, webhookPort, {
        '/defaulting'(request) {
          const object = request.object as KnativeObject;
          try {
            setDefaults(
              object,
              (request.oldObject ?? undefined) as KnativeObject | undefined,
              request.userInfo.username ?? '',
              config,
            );
          } catch (error) {
            const step = error instanceof DecodeError ? 'cannot decode incoming new object: ' : '';
            throw new Error(`mutation failed: ${step}${messageOf(error)}`);
          }
          return { object };
        },
        '/resource-validation'({ object, oldObject }) {
          const findings = [
            ...validate(object as KnativeObject, (oldObject ?? undefined) as KnativeObject | undefined, config),
          ];
          const errors = findings.filter((finding) => typeof finding !== 'string');
          const warnings = findings.filter((finding) => typeof finding === 'string');
          if (errors.length)
            throw new Error(
              [`validation failed: ${formatErrors(errors)}`, ...warnings.map((text) => `Note: ${text}`)].join('\n'),
            );
          return { warnings };
        },
        '/config-validation'({ object, oldObject }) {
          return withErrorContext('validation failed', () => ({
            warnings: validateConfigMap(object as ConfigMap, oldObject as ConfigMap | undefined),
          }));
        },
      }),
    );
  });
