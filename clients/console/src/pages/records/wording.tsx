// The names of the fields of the standard records (schemas/records), in the reader's language.
import { type Wording, lookup, useLanguage } from '../../kit';
import { usePlantTexts } from '../plant/texts';
import { useUnit } from '../plant/units';

/** The English label is the field's name in words, unless this table has a better one. */
const english: Record<string, string> = {
  id: 'ID', gln: 'GLN', sgln: 'SGLN', gtin: 'GTIN', tax_id: 'Tax ID', origin: 'Source', extension: 'Custom fields', derived: 'Calculated',
  duration_seconds: 'Duration (s)', shelf_life_days: 'Shelf life (days)', tracking: 'Tracking number', book: 'Book quantity',
};

const chinese: Record<string, string> = {
  address: '地址', addresses: '地址', amount: '金额', answer: '答复', book: '账面数量', cancelled: '已取消', carrier: '承运商',
  characteristic: '检验项目', city: '城市', consumed: '消耗', conversions: '单位换算', counted_by: '盘点人', counter: '计数器',
  country: '国家', cumulative: '累计', currency: '币种', customer: '客户', customer_reference: '客户订单号', cut: '截止点',
  deliver_to: '收货方', delivered_at: '送达时间', delivery_note: '送货单', derived: '计算结果', description: '描述',
  disposition: '处置', due: '到期', duration_seconds: '时长（秒）', end: '结束', equipment: '设备', expected: '预计', expires: '有效期至',
  extension: '自定义字段', finished: '已完工', gln: 'GLN', good: '合格数', gtin: 'GTIN', hash: '哈希', held: '已冻结', high: '上限',
  id: 'ID', inputs: '投入', item: '物料', line: '行号', lines: '明细', location: '库位', lot: '批次', lot_controlled: '批次管理',
  low: '下限', machine: '机台', mapping: '映射', name: '名称', note: '备注', observation: '盘点单号', open: '未完成', operation: '工序',
  order: '订单号', order_line: '订单行', ordered: '订购', origin: '来源', original: '原始记录', parent: '上级', party: '往来单位',
  picked: '已拣货', planned: '计划', postal_code: '邮编', price: '单价', priority: '优先级', produced: '生产日期',
  production_order: '生产订单', put_away: '已上架', quantity: '数量', reason: '原因', receipt: '收货单号', received: '已收货',
  received_at: '收货时间', region: '地区', report: '报工单号', requested: '要求日期', result: '结果', revision: '修订号',
  rework: '返工数', role: '角色', run: '检验轮次', sales_order: '销售订单', sample: '样品', scrap: '报废数', segment: '工段',
  segments: '工段', sequence: '序号', serial_controlled: '序列号管理', session: '会话', sgln: 'SGLN', shelf_life_days: '保质期（天）',
  ship_from: '发货地', ship_to: '收货地', shipment: '发货单号', shipped: '已发货', shipped_at: '发货时间', signed_by: '签署人',
  since: '起始时间', start: '开始', state: '状态', status: '状态', street: '街道', supplier: '供应商', system: '系统', tax_id: '税号',
  time: '时间', total: '合计', tracking: '运单号', type: '类型', unit: '单位', value: '值', verdict: '判定', version: '版本', weight: '重量',
};

/** Returns nothing for a collection that is not a standard one. */
export function useWording(collection: string): Wording | undefined {
  const t = usePlantTexts();
  const unit = useUnit();
  const language = useLanguage();
  if (!lookup(t.records, collection)) return undefined;
  const inWords = (name: string) => lookup(english, name) ?? name.charAt(0).toUpperCase() + name.slice(1).replaceAll('_', ' ');
  const statuses = collection === 'lot_status' ? t.lotStatuses : t.statuses;
  return {
    label: (name) => (language === 'zh' ? lookup(chinese, name) : lookup(chinese, name) && inWords(name)),
    value: (name, text) => (name === 'unit' ? unit(text) : name === 'status' && lookup(statuses, text)),
  };
}
