<!-- Offers the kubeadm-style presets. -->
<script lang="ts">
  import { kubeadmConfig } from '../../cluster/config/config.ts';
  import PresetDialog from '../sandboxes/PresetDialog.svelte';
  import { useFeatures } from '../state/features.ts';

  const { dialogs } = useFeatures();
  const presets = [
    { slot: 'kubeadm', controlPlanes: 1, label: 'One control-plane node', note: 'controlplane, node01 and node02, as in most courses and exams.' },
    { slot: 'kubeadm-ha', controlPlanes: 3, label: 'Three control-plane nodes', note: 'Highly available: power one off and the leaders move. Five nodes need more memory.' },
  ].map(({ controlPlanes, ...preset }) => ({ ...preset, title: `kubeadm, ${preset.label.toLowerCase()}`, config: kubeadmConfig({ controlPlanes }) }));
</script>

<PresetDialog title="Open a kubeadm cluster" choice="Control plane" {presets} onclose={() => (dialogs.kubeadmOpen = false)}>
  kubeadm runs etcd, the API server, the controller manager and the scheduler as static pods on control-plane nodes. Log in
  with <code>ssh controlplane</code> to configure, break and repair them.
</PresetDialog>
