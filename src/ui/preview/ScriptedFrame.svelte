<!-- Runs a page's scripts in an iframe with an opaque origin. Recreated for each page. -->
<script lang="ts">
  import { onDestroy } from 'svelte';
  import { later } from '../state/page-time.ts';
  import { type FrameHostOptions, hostFrame } from './frame-host.ts';
  import { readyMessage } from './messages.ts';

  interface Props extends Omit<FrameHostOptions, 'leaving'> {
    title: string;
    /** Called if preview.html failed to load or a script navigated the frame away. */
    lost(why: 'missing' | 'left'): void;
  }
  let { title, lost, ...hosting }: Props = $props();
  /** How long to wait for the ready message after the frame loads or unloads. */
  const timeoutMs = 3000;
  const lifetime = new AbortController();
  let frame: HTMLIFrameElement | undefined = $state();
  let hasStarted = false;
  let cancelTimeout = () => {};
  onDestroy(() => {
    lifetime.abort();
    cancelTimeout();
  });

  function expectReady(otherwise: 'missing' | 'left') {
    cancelTimeout();
    cancelTimeout = later(timeoutMs, () => lost(otherwise));
  }

  function onmessage({ source, data }: MessageEvent) {
    if (data !== readyMessage || !frame?.contentWindow || source !== frame.contentWindow) return;
    cancelTimeout();
    // A second ready message means that a script reloaded the page.
    if (hasStarted) hosting.go({ url: hosting.url });
    else hostFrame(frame.contentWindow, { ...hosting, leaving: () => expectReady('left') }, lifetime.signal);
    hasStarted = true;
  }
</script>

<svelte:window {onmessage} />

<iframe
  {title}
  sandbox="allow-scripts allow-forms allow-modals"
  src="./preview.html"
  bind:this={frame}
  onload={() => {
    if (!hasStarted) expectReady('missing');
  }}
></iframe>
