// The state of the cluster in one sentence, and each finding with its fix.
import {
  Ago, Aging, Badge, Card, Copyable, Disclosure, type Doctor, Failure, type Finding, Icon, LinkButton, Message, Row, Status,
  type Tone, href, lookup, useCluster, useLanguage, useRoute, useTone,
} from '../../kit';
import { manualAddress } from '../manual';
import * as chinese from './chinese';
import { type Place, placeOf } from './places';
import { useTexts } from './texts';

const findingsShown = 4;

/** A fix is either a command or a sentence with commands in backticks. */
const isCommand = (fix: string) => /^(mainstay|systemctl|journalctl|sudo|ssh) [^`]*$/.test(fix);

function Fix({ fix, advice }: { fix: string; advice?: string }) {
  const t = useTexts();
  const sentence = advice ?? (isCommand(fix) ? undefined : fix);
  return (
    <div className="finding-fix">
      <span className="muted">{t.fix}</span>
      <div className="stack stack-tight">
        {sentence && <p className="sentence"><Message text={sentence} /></p>}
        {isCommand(fix) && <Copyable text={fix} />}
      </div>
    </div>
  );
}

function PlaceButton({ finding, primary }: { finding: Finding; primary: boolean }) {
  const { places } = useTexts();
  const place = placeOf(finding);
  const [page, part] = place;
  const route = useRoute();
  if (href([route.page, ...route.parts]) === href(place)) return null;
  const isAboutLetters = finding.code === 'dead-letters' || finding.code === 'declaration-missing';
  const label = page === 'nodes' && part ? places.node(part) : places[isAboutLetters ? 'letters' : page];
  return <LinkButton small kind={primary ? 'primary' : undefined} href={href(place)}>{label}</LinkButton>;
}

function FindingRow({ finding, primary = false }: { finding: Finding; primary?: boolean }) {
  const t = useTexts();
  const templates = useLanguage() === 'zh' ? lookup(chinese.findings, finding.code) : undefined;
  const [found, risk, advice] = templates?.map((template) => chinese.fill(template, finding.params)) ?? [];
  const runbook = manualAddress(finding.runbook ?? '');
  const english = `${finding.subject}: ${finding.evidence}`;
  return (
    <li className="finding">
      <Badge tone={finding.severity === 'note' ? 'neutral' : finding.severity}>{t.severities[finding.severity]}</Badge>
      <div className="stack stack-tight">
        <div>
          <p className="sentence"><strong><Message text={found ?? english} /></strong></p>
          <p className="sentence muted"><Message text={risk ?? `${finding.risk}.`} /></p>
        </div>
        <Fix fix={finding.fix} advice={advice} />
        {found && (
          <Disclosure summary={t.original}>
            <p className="sentence" lang="en"><Message text={english} /></p>
            {!isCommand(finding.fix) && <p className="sentence" lang="en"><Message text={finding.fix} /></p>}
          </Disclosure>
        )}
      </div>
      <Row>
        {runbook && <LinkButton small href={runbook}>{t.runbook}</LinkButton>}
        <PlaceButton finding={finding} primary={primary} />
      </Row>
    </li>
  );
}

export function FindingList({ findings, lead = false }: { findings: Finding[]; lead?: boolean }) {
  if (findings.length === 0) return null;
  return (
    <ul className="findings">
      {findings.map((finding, index) => (
        <FindingRow key={`${finding.code} ${finding.subject} ${index}`} finding={finding} primary={lead && index === 0} />
      ))}
    </ul>
  );
}

/** The findings that the menu counts for a page. */
export function PageFindings({ page }: { page: Place[0] }) {
  const t = useTexts();
  const { doctor } = useCluster();
  const findings = doctor.data?.findings.filter((finding) => finding.severity !== 'note' && placeOf(finding)[0] === page) ?? [];
  return findings.length === 0 ? null : <Card title={t.findings} of={doctor}><FindingList findings={findings} /></Card>;
}

const problemsIn = (doctor: Doctor) => doctor.findings.filter((finding) => finding.severity !== 'note');

/** The problems after the worst one. They follow the drawing, so that it stays in view. */
export function MoreFindings() {
  const t = useTexts();
  const { doctor } = useCluster();
  const more = doctor.data ? problemsIn(doctor.data).slice(1) : [];
  const folded = more.slice(findingsShown);
  if (more.length === 0) return null;
  return (
    <Card title={t.moreFindings(more.length)}>
      <Aging stale={doctor.stale}>
        <FindingList findings={more.slice(0, findingsShown)} />
        {folded.length > 0 && <Disclosure summary={t.moreFindings(folded.length)}><FindingList findings={folded} /></Disclosure>}
      </Aging>
    </Card>
  );
}

function Details({ doctor }: { doctor: Doctor }) {
  const t = useTexts();
  const notes = doctor.findings.filter((finding) => finding.severity === 'note');
  const unchecked = doctor.unchecked.map(({ what, node, reason, detail }) => ` · ${t.uncheckedItem(what, node, reason, detail)}`);
  return (
    <>
      <FindingList findings={problemsIn(doctor).slice(0, 1)} lead />
      {notes.length > 0 && (
        <Disclosure summary={t.notes(notes.length)} open={doctor.verdict === 'paused'}><FindingList findings={notes} /></Disclosure>
      )}
      {unchecked.length > 0 && (
        <p className="verdict-unchecked">
          <Status tone="unknown">
            <strong>{t.unchecked}</strong>
            <Message text={unchecked.join('')} />
          </Status>
        </p>
      )}
    </>
  );
}

function useSentence(): [tone: Tone, sentence: string, detail?: string] {
  const t = useTexts();
  const { doctor } = useCluster();
  if (!doctor.data) return ['unknown', doctor.error ? t.unknown : t.checking];
  const { verdict, serving, counts, findings } = doctor.data;
  if (doctor.stale) return ['unknown', t.unknown, findings.length > 0 ? t.unknownDetail : undefined];
  if (verdict === 'critical') return ['critical', t.critical(counts.critical)];
  if (verdict === 'warning') return ['warning', (serving ? t.serving : '') + t.warnings(counts.warning)];
  if (verdict === 'paused') return ['warning', t.paused];
  return verdict === 'healthy' ? ['ok', t.healthy, findings.length === 0 ? t.healthyDetail : undefined] : ['unknown', t.partial];
}

export function Verdict() {
  const t = useTexts();
  const { doctor } = useCluster();
  const [wanted, sentence, detail] = useSentence();
  const tone = useTone(wanted);
  return (
    <section className={`card verdict tone-${tone}`} aria-label={t.title}>
      <div className="verdict-head">
        <Icon name={tone} />
        <div>
          <h1>{sentence}</h1>
          {detail && <p className="muted">{detail}</p>}
        </div>
        {doctor.at !== undefined && <span className="card-age">{t.checked} <Ago at={doctor.at} /></span>}
      </div>
      {doctor.data && <Aging stale={doctor.stale}><Details doctor={doctor.data} /></Aging>}
      {!doctor.data && doctor.error && <Failure error={doctor.error} retry={doctor.refresh} />}
    </section>
  );
}
