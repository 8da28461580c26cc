// Validation of a pod's volumes: each needs exactly one valid source (pkg/apis/core/validation: ValidateVolumes,
// validateVolumeSource).

import { duplicate, type FieldErrorList, type FieldPath, forbidden, invalid, required } from '../../field-error.ts';
import type { Volume } from '../../generated/types.ts';
import { isDns1123Label, isDns1123Subdomain } from '../../names.ts';
import { compareQuantity } from '../../quantity.ts';
import { check, requiredOneOf } from '../common.ts';
import {
  checkAwsDisk,
  checkAzureDisk,
  checkDriverName,
  checkFibreChannel,
  checkFlex,
  checkFlocker,
  checkGceDisk,
  checkHostPath,
  checkIscsi,
  checkNfs,
  checkQuobyte,
  checkStorageOs,
  needs,
  requireFields,
} from '../volume-sources.ts';
import { validateClaimTemplate } from './claim-templates.ts';
import type { PodOptions } from './options.ts';
import { checkFileMode, checkLocalDescendingPath } from './paths.ts';
import { validateDownwardFile, validateItems, validateProjected } from './projected.ts';

type Source = Exclude<keyof Volume, 'name'>;
type Check<K extends Source> = (
  errors: FieldErrorList,
  at: FieldPath,
  source: NonNullable<Volume[K]>,
  options: PodOptions,
) => void;

function checkSecretRef(errors: FieldErrorList, ref: { name?: string } | undefined, at: FieldPath): void {
  if (ref && !ref.name) errors.push(required(at.child('secretRef', 'name')));
}

/** The check for each volume source, in upstream's validation order. */
const checks: { [K in Source]-?: Check<K> } = {
  emptyDir(errors, at, { sizeLimit }) {
    if (sizeLimit !== undefined && compareQuantity(sizeLimit, 0) < 0)
      errors.push(forbidden(at.child('sizeLimit'), 'SizeLimit field must be a valid resource quantity'));
  },
  hostPath: checkHostPath,
  gitRepo(errors, at, source) {
    if (!source.repository) errors.push(required(at.child('repository')));
    checkLocalDescendingPath(errors, at.child('directory'), source.directory ?? '');
  },
  gcePersistentDisk: checkGceDisk,
  awsElasticBlockStore: checkAwsDisk,
  secret(errors, at, source) {
    if (!source.secretName) errors.push(required(at.child('secretName')));
    checkFileMode(errors, at.child('defaultMode'), source.defaultMode);
    validateItems(errors, source.items, at);
  },
  nfs: checkNfs,
  iscsi: (errors, at, source) => checkIscsi(errors, at, source),
  glusterfs: needs('endpoints', 'path'),
  flocker: checkFlocker,
  persistentVolumeClaim: needs('claimName'),
  rbd: needs('monitors', 'image'),
  cinder(errors, at, source) {
    requireFields(errors, at, source, 'volumeID');
    checkSecretRef(errors, source.secretRef, at);
  },
  cephfs: needs('monitors'),
  quobyte: checkQuobyte,
  downwardAPI(errors, at, source) {
    checkFileMode(errors, at.child('defaultMode'), source.defaultMode);
    for (const file of source.items ?? []) validateDownwardFile(errors, file, at);
  },
  fc: checkFibreChannel,
  flexVolume: checkFlex,
  configMap(errors, at, source) {
    if (!source.name) errors.push(required(at.child('name')));
    checkFileMode(errors, at.child('defaultMode'), source.defaultMode);
    validateItems(errors, source.items, at);
  },
  azureFile: needs('secretName', 'shareName'),
  vsphereVolume: needs('volumePath'),
  photonPersistentDisk: needs('pdID'),
  portworxVolume: needs('volumeID'),
  azureDisk: checkAzureDisk,
  storageos(errors, at, source) {
    checkStorageOs(errors, at, source);
    checkSecretRef(errors, source.secretRef, at);
  },
  projected: (errors, at, source, options) => validateProjected(errors, source, at, options),
  scaleIO: needs('gateway', 'system', 'volumeName'),
  csi(errors, at, source) {
    checkDriverName(errors, at.child('driver'), source.driver);
    const ref = source.nodePublishSecretRef;
    if (ref && !ref.name) errors.push(required(at.child('nodePublishSecretRef', 'name')));
    else if (ref?.name) check(errors, at.child('name'), ref.name, isDns1123Subdomain);
  },
  ephemeral(errors, at, source) {
    if (!source.volumeClaimTemplate) errors.push(required(at.child('volumeClaimTemplate')));
    else validateClaimTemplate(errors, source.volumeClaimTemplate, at.child('volumeClaimTemplate'));
  },
  image(errors, at, source, { isPod }) {
    if (isPod && !source.reference) errors.push(required(at.child('reference')));
    requiredOneOf(errors, at.child('pullPolicy'), source.pullPolicy, ['Always', 'IfNotPresent', 'Never']);
  },
};
const order = Object.keys(checks) as Source[];

/** Upstream's irregular field names in errors: for a surplus source, and for an invalid one. */
const surplusSourceNames: Partial<Record<Source, string>> = { cephfs: 'cephFS', downwardAPI: 'downwarAPI' };
const invalidSourceNames: Partial<Record<Source, string>> = { gcePersistentDisk: 'persistentDisk' };

const maxIscsiName = 64;

function validateSource(errors: FieldErrorList, volume: Volume, at: FieldPath, options: PodOptions): void {
  let count = 0;
  for (const source of order) {
    const given = volume[source];
    if (given === undefined) continue;
    count++;
    if (count > 1) {
      errors.push(forbidden(at.child(surplusSourceNames[source] ?? source), 'may not specify more than 1 volume type'));
      continue;
    }
    (checks[source] as Check<Source>)(errors, at.child(invalidSourceNames[source] ?? source), given, options);
  }
  if (count === 0) errors.push(required(at, 'must specify a volume type'));
  const { iscsi, ephemeral, name = '' } = volume;
  if (iscsi?.initiatorName !== undefined && `${name}:${iscsi.targetPortal ?? ''}`.length > maxIscsiName)
    errors.push(
      invalid(
        at.child('name'),
        name,
        'Total length of <volume name>:<iscsi.targetPortal> must be under 64 characters if iscsi.initiatorName is specified.',
      ),
    );
  const pod = options.metadata?.name;
  if (!ephemeral || !pod || !name) return;
  for (const message of isDns1123Subdomain(`${pod}-${name}`))
    errors.push(invalid(at.child('name'), name, `PVC name ${JSON.stringify(`${pod}-${name}`)}: ${message}`));
}

/** Returns the valid volumes by name. Only those can be mounted. */
export function validateVolumes(
  errors: FieldErrorList,
  volumes: readonly Volume[],
  at: FieldPath,
  options: PodOptions,
): Map<string, Volume> {
  const validVolumes = new Map<string, Volume>();
  const pod = options.metadata?.name;
  for (const [i, volume] of volumes.entries()) {
    const where = at.index(i);
    const before = errors.length;
    validateSource(errors, volume, where, options);
    const { name = '', persistentVolumeClaim: claim } = volume;
    if (name === '') errors.push(required(where.child('name')));
    else for (const message of isDns1123Label(name)) errors.push(invalid(where.child('name'), name, message));
    if (validVolumes.has(name)) errors.push(duplicate(where.child('name'), name));
    if (errors.length === before) validVolumes.set(name, volume);
    const generatesClaim = (other: Volume) => other.ephemeral && claim?.claimName === `${pod}-${other.name}`;
    if (claim && pod && volumes.some(generatesClaim))
      errors.push(
        invalid(
          where.child('persistentVolumeClaim', 'claimName'),
          claim.claimName,
          'must not reference a PVC that gets created for an ephemeral volume',
        ),
      );
  }
  return validVolumes;
}
