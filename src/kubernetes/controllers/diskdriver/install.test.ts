// Installing the StorageClass `shared` in clusters of earlier releases.

import { expect, test } from 'vitest';
import { csiDrivers, fileDriver, storageClasses } from '../../client/index.ts';
import { ControllerCluster } from '../testing/controller-cluster.ts';
import { installDrivers } from './install.ts';

test("`shared` is added to an older cluster, but neither replaces the user's class nor returns once deleted", async () => {
  const cluster = await ControllerCluster.served({ pods: false, controllers: ['*'] });
  const { client } = cluster;
  await cluster.run(2000);
  const reinstall = async () => {
    await cluster.do(installDrivers(client));
    return (await cluster.list(storageClasses)).map(({ metadata, provisioner }) => `${metadata.name} ${provisioner}`);
  };
  const removeDriver = () => cluster.do(client.delete(csiDrivers, { name: fileDriver }));
  const removeClass = (name: string) => cluster.do(client.delete(storageClasses, { name }));
  await removeClass('standard');
  await removeClass('shared');
  expect(await reinstall()).toEqual([]);
  await removeDriver();
  expect(await reinstall()).toEqual([`shared ${fileDriver}`]);
  await removeDriver();
  await removeClass('shared');
  await cluster.do(client.create(storageClasses, { metadata: { name: 'shared' }, provisioner: 'example.com/nfs' }));
  expect(await reinstall()).toEqual(['shared example.com/nfs']);
});
