// An adapter's definition and mappings, as the console's node has loaded them.
import { Card, Disclosure, Empty, Grid, JsonView, Load, Mono, Notice, Stack, lookup, parseJson, url, useApi, useDenial } from '../../kit';
import { mappingUses } from './api';
import type { Adapter, Definition } from './api';
import { useDefinitionTexts } from './definition_texts';
import { SampleTest } from './sample';
import { tomlOf } from './toml';

interface LoadedDefinition {
  node: number;
  hash: string;
  outdated: boolean;
  definition: string;
  mappings: Record<string, string>;
}

function Files({ shown: { node, definition, mappings }, adapter }: { shown: LoadedDefinition; adapter: string }) {
  const t = useDefinitionTexts();
  const uses = mappingUses(parseJson(definition));
  return (
    <Grid columns={2}>
      <Stack>
        <Card title={`${adapter}.toml`} note={t.loadedBy(node)}>
          <JsonView text={tomlOf(definition)} label={t.tabs.definition} />
          <p className="integration-small">{t.secrets}</p>
        </Card>
      </Stack>
      <Stack>
        <Card title={t.mappings}>
          {uses.map(({ use, name, file }, index) => (
            <Disclosure key={index} open={uses.length === 1} summary={<>{t.uses[use](name)} · <Mono>{file}</Mono></>}>
              {file ? <JsonView text={lookup(mappings, file) ?? ''} label={file} /> : <p>{t.noMapping}</p>}
            </Disclosure>
          ))}
        </Card>
      </Stack>
    </Grid>
  );
}

export function DefinitionView({ adapter, testing }: { adapter: Adapter; testing: boolean }) {
  const t = useDefinitionTexts();
  const name = adapter.adapter;
  const denied = useDenial('operator');
  const loaded = useApi<LoadedDefinition>(denied ? null : url`v1/adapters/${name}/definition`, { every: 5000, raw: ['definition'] });
  if (denied) return <Notice tone="neutral">{denied}</Notice>;
  const running = adapter.candidates.find(({ node }) => node === adapter.node);
  return (
    <Load of={loaded} missing={<Empty title={t.notHere}>{t.notHereHelp}</Empty>}>
      {(shown) => (
        <Stack>
          {shown.outdated && <Notice tone="warning">{t.outdated}</Notice>}
          {running && running.hash !== shown.hash && <Notice tone="warning">{t.differs(running.node, shown.node)}</Notice>}
          {testing ? (
            <SampleTest adapter={name} definition={parseJson<Definition>(shown.definition)} hash={shown.hash} />
          ) : (
            <Files adapter={name} shown={shown} />
          )}
        </Stack>
      )}
    </Load>
  );
}
