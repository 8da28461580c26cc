<!-- The course overview in a dialog. -->
<script lang="ts">
  import Dialog from '../../common/Dialog.svelte';
  import type { LessonSession } from '../session/session.svelte.ts';
  import Overview from './Overview.svelte';

  let { session }: { session: LessonSession } = $props();
</script>

<Dialog title="Lessons" variant="page" width={1200} onclose={() => session.overview && session.showOverview(false)}>
  <Overview {session} />
</Dialog>
