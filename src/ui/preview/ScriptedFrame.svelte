<!-- A page with its scripts running, in a frame without an origin. Made anew for each page. -->
<script lang="ts">
  import { onDestroy } from 'svelte';
  import { later } from '../state/page-time.ts';
  import { type Hosting, hostFrame } from './frame-host.ts';

  interface Props extends Omit<Hosting, 'shown'> {
    title: string;
    /** The frame's program is not there, as without the site's server; or a script has sent the frame elsewhere. */
    lost(why: 'missing' | 'left'): void;
  }
  let { title, lost, ...hosting }: Props = $props();
  /** Real ms from the frame's load to its answer. */
  const patience = 5000;
  const leaving = new AbortController();
  let begun = false;
  onDestroy(() => leaving.abort());
  document.addEventListener('securitypolicyviolation', refused, { signal: leaving.signal });

  function loaded({ contentWindow }: HTMLIFrameElement) {
    if (!contentWindow || begun) return;
    begun = true;
    const inTime = later(patience, () => lost('missing'));
    leaving.signal.addEventListener('abort', inTime);
    hostFrame(contentWindow, { ...hosting, shown: inTime }, leaving.signal);
  }

  function refused({ effectiveDirective }: SecurityPolicyViolationEvent) {
    if (effectiveDirective === 'frame-src') lost('left');
  }
</script>

<iframe {title} sandbox="allow-scripts allow-forms allow-modals" src="./preview.html" onload={(event) => loaded(event.currentTarget as HTMLIFrameElement)}></iframe>
