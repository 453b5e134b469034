// #/backups
import { Card, Command, Copyable, Empty, Load, Page, Stack, useApi } from '../../kit';
import type { BackupService, DrillService, Recovery } from './api';
import './backups.css';
import { Drills } from './drills';
import { Summary } from './exposure';
import { ServiceCards } from './service';
import { useTexts } from './texts';

const definition = 'kind = "backup"\n\n[settings]\nrepository = "/mnt/backups"\nrecipients = ["age1…"]';

function SetUp() {
  const t = useTexts();
  return (
    <Card>
      <Empty title={t.noService}>{t.noServiceAdvice}</Empty>
      <Stack>
        <p>{t.setUpKey}</p>
        <Command words={['backup', 'keygen', '--out', 'recovery.key']} />
        <p>{t.setUpService}</p>
        <Copyable text={definition} />
      </Stack>
    </Card>
  );
}

export default function BackupsPage() {
  const t = useTexts();
  const recovery = useApi<Recovery>('v1/recovery', { every: 1000, local: true });
  const services = useApi<{ backups: BackupService[] }>('v1/backups', { every: 3000, local: true });
  const drills = useApi<{ drills: DrillService[] }>('v1/drills', { every: 3000, local: true });
  return (
    <Page title={t.title}>
      <Load of={recovery}>
        {(loaded) => (
          <>
            <Summary recovery={loaded} stale={recovery.stale} drills={drills} />
            {loaded.services.length === 0 && <SetUp />}
            <ServiceCards recovery={loaded} of={recovery} services={services} drills={drills.data?.drills ?? []} />
            <Drills drills={drills} />
          </>
        )}
      </Load>
    </Page>
  );
}
