// Code that nobody wrote. For methods, the rules follow JaCoCo's filters.
import { type Method, OPCODE } from './bytecode.js';
import { ACCESS, attributeOf, type ClassFile, type ConstantPool, type Member, type Reader } from './class-file.js';

/** The supertypes of messages and stubs: of Protocol Buffers, gRPC, Thrift, Avro, FlatBuffers, SBE and Kafka. */
const OF_GENERATORS =
  /\/(protobuf\/(GeneratedMessage\w*|ProtocolMessageEnum)|grpc\/stub\/Abstract\w*Stub|thrift\/T(Base|Enum)|SpecificRecordBase|flatbuffers\/(Table|Struct)|sbe\/\w+Flyweight|protocol\/ApiMessage)$/;

/** If so, the other classes of its source file are generated too. */
export function isGeneratedClass(file: ClassFile): boolean {
  const { name, parent, interfaces, fields, methods, pool } = file;
  const isOfJute = interfaces.includes('org/apache/jute/Record') && methods.some((each) => each.name === 'signature');
  const describesProto = fields.some((each) => each.name === 'descriptor' && each.descriptor.includes('/protobuf/'));
  // Lombok marks the builders that it nests in a user's class.
  const isMarkedSource = !name.includes('$') && isMarked(file, pool);
  return (
    isOfJute || describesProto || isMarkedSource || [parent, ...interfaces].some((each) => OF_GENERATORS.test(each))
  );
}

export function isGeneratedMethod({ file, member, code }: Method): boolean {
  const { access, name, descriptor } = member;
  const { length } = code.instructions;
  if (file.access & ACCESS.synthetic || isMarked(member, file.pool)) return true;
  if (access & ACCESS.synthetic) return !/lambda\$|\$anonfun\$|\$suspendImpl$/.test(name);
  const signature = name + descriptor.slice(0, descriptor.indexOf(')') + 1);
  if (file.parent === 'java/lang/Enum') {
    const isDefaultConstructor = signature === '<init>(Ljava/lang/String;I)' && length === 5;
    return isDefaultConstructor || signature === 'values()' || signature === 'valueOf(Ljava/lang/String;)';
  }
  if (file.parent === 'java/lang/Record' && length <= 4) {
    const opcode = code.instructions.at(-2)?.opcode;
    if (opcode === OPCODE.invokedynamic) return /^(toString|hashCode|equals)$/.test(name);
    if (opcode === OPCODE.getfield) return file.fields.some((field) => `${field.name}()` === signature);
  }
  // An empty private constructor exists so that it never runs.
  return Boolean(access & ACCESS.private) && signature === '<init>()' && length === 3;
}

/** Whether it has an annotation such as `lombok.Generated`. */
function isMarked(owner: Pick<Member, 'attributes'>, pool: ConstantPool): boolean {
  return ['RuntimeVisibleAnnotations', 'RuntimeInvisibleAnnotations'].some((name) => {
    const reader = attributeOf(owner, name);
    return reader?.list(() => readAnnotation(reader)).some((type) => /Generated;$/.test(pool.text(type)));
  });
}

/** Returns the index of its type, and skips its values (JVMS §4.7.16). */
function readAnnotation(reader: Reader): number {
  const value = (): unknown => {
    const tag = String.fromCharCode(reader.number(1));
    if (tag === '@') return readAnnotation(reader);
    return tag === '[' ? reader.list(value) : reader.take(tag === 'e' ? 4 : 2);
  };
  const type = reader.number();
  reader.list(() => [reader.number(), value()]);
  return type;
}
