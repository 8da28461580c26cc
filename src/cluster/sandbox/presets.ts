// The clusters that ?cluster=SLOT creates if this browser has no sandbox in that slot.

import { type ClusterConfig, kubeadmConfig, previousVersion, racksConfig } from '../config/config.ts';

interface Preset {
  title: string;
  config(): ClusterConfig;
}

const withoutAddons = ({ addons: _, ...config }: ClusterConfig): ClusterConfig => config;

export const presets = {
  kubeadm: { title: 'kubeadm, one control-plane node', config: () => kubeadmConfig({ controlPlanes: 1 }) },
  'kubeadm-ha': { title: 'kubeadm, three control-plane nodes', config: () => kubeadmConfig({ controlPlanes: 3 }) },
  'kubeadm-bare': { title: 'Bare machines', config: () => kubeadmConfig({ bare: true }) },
  'kubeadm-bare-ha': { title: 'Bare machines, HA', config: () => kubeadmConfig({ controlPlanes: 3, bare: true }) },
  'kubeadm-previous': { title: 'kubeadm, previous version', config: () => kubeadmConfig({ version: previousVersion }) },
  racks: { title: 'Two racks', config: () => racksConfig() },
  'racks-no-cni': { title: 'Two racks, no network add-on', config: () => withoutAddons(racksConfig()) },
} satisfies Record<string, Preset>;

export type PresetSlot = keyof typeof presets;

export const isPresetSlot = (slot: string | undefined): slot is PresetSlot => Object.hasOwn(presets, slot ?? '');
