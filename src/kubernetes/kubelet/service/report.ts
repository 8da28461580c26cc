// What a node's console reports about its systemd services: their state, and what their next start would change.

export interface PendingChange {
  /** A unit file, or a field of the kubelet's configuration. */
  path: string;
  /** Undefined if the file or field does not exist. */
  before?: string | undefined;
  after?: string | undefined;
}

export interface ServiceReport {
  name: string;
  load: 'loaded' | 'not-found' | 'masked' | 'bad-setting';
  sub: 'running' | 'dead' | 'auto-restart' | 'failed';
  enabled: boolean;
  /** The last lines of its journal. */
  log: string[];
  /** Why its last start failed, if it did. */
  error?: string | undefined;
  /** The unit files and drop-ins that changed after the last daemon-reload. */
  unitChanges: PendingChange[];
  /** How a restart would change the running process: its command line, and the fields of its configuration. */
  settingChanges: PendingChange[];
  /** Why the running process would reject its configuration at a restart. */
  configurationError?: string | undefined;
}

export interface NodeServicesReport {
  /** In start order. */
  services: ServiceReport[];
  /** The installed versions, such as "v1.36.0". Only a kubeadm-style cluster has packages. */
  packages?: { kubeadm: string; kubelet: string } | undefined;
}
