/** The earlier release beside which test runs are measured. */
import assert from 'node:assert/strict';
import { cpSync, readFileSync, unlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { previousTestRuntime } from '../../release/previous.ts';
import { ServerProject } from '../../release/servers/packed.ts';
import { installIn } from './project.ts';

/** Its fixture for pytest, which has no `seed`. */
export const EARLIER_FIXTURE = `import json, os, urllib.request, pytest
http = urllib.request.build_opener(urllib.request.ProxyHandler({}))
lease = json.load(http.open(os.environ["BACKTAB_URL"] + "/leases", b"pid=%d" % os.getpid()))
os.environ.update(lease["env"])

@pytest.fixture(autouse=True)
def backtab():
    http.open(lease["lease"] + "/reset", b"").close()
`;

/** Makes a project with that release's runtime, and with its JavaScript around today's program. */
export async function earlierProject(): Promise<ServerProject> {
  const [built, project] = [await previousTestRuntime(), new ServerProject()];
  const [server, runtime] = [
    await installIn(project),
    join(project.directory, 'node_modules/backtab'),
  ];
  unlinkSync(runtime);
  cpSync(join(built, 'backtab'), runtime, { recursive: true });
  const [assets] =
    /^var assets = .*/m.exec(readFileSync(join(server, 'node.js'), 'utf8')) ?? assert.fail();
  writeFileSync(
    join(server, 'assets.js'),
    `export ${assets}\nexport const nodeModuleUrl = import.meta.url;`,
  );
  cpSync(join(built, 'node.js'), join(server, 'node.js'));
  return project;
}
