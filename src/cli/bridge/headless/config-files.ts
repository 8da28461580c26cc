// Reads the YAML files that the options of a headless cluster name. It is loaded only for them, because the parser is
// large.

import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { messageOf, withErrorContext } from '../../../base/lib/errors.ts';
import {
  type AdmissionConfiguration,
  readAdmissionConfiguration,
} from '../../../kubernetes/apiserver/admission/configuration.ts';
import type { SchedulerConfiguration } from '../../../kubernetes/scheduler/config/configuration.ts';
import { readSchedulerConfiguration } from '../../../kubernetes/scheduler/config/read.ts';

/** Reads the AdmissionConfiguration, resolving paths relative to it. Errors name the file. */
export function readAdmissionFile(file: string): AdmissionConfiguration {
  try {
    return readAdmissionConfiguration(readFileSync(file, 'utf8'), (path) =>
      readFileSync(resolve(dirname(file), path), 'utf8'),
    );
  } catch (error) {
    throw new Error(`--admission-control-config-file ${file}: ${messageOf(error)}`);
  }
}

/** Throws an Error naming the file. */
export function readSchedulerFile(file: string): SchedulerConfiguration {
  return withErrorContext(`--scheduler-config ${file}`, () => {
    const configuration = readSchedulerConfiguration(readFileSync(file, 'utf8'));
    // An extender on localhost is a program in the page's editor, so here every call to it would fail.
    const local = configuration.extenders.find(({ target }) => 'local' in target);
    if (local)
      throw new Error(
        `the extender ${local.urlPrefix} must be a Service of this cluster: the scheduler cannot reach your computer's localhost`,
      );
    return configuration;
  });
}
