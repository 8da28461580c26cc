// Provides the certificate files that a configuration needs on a real nginx.

import { writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path/posix';
import { wallNow } from '../../../base/env/scaled-clock.ts';
import { defaultCertificatePath } from '../config.ts';
import { createDefaultCertificate } from '../default-certificate.ts';

/** Writes the default certificate to `folder`, and returns the configuration with all its certificates there. */
export async function withCertificatesIn(folder: string, config: string): Promise<string> {
  writeFileSync(join(folder, basename(defaultCertificatePath)), await createDefaultCertificate(wallNow()));
  return config.replaceAll(dirname(defaultCertificatePath), folder);
}
