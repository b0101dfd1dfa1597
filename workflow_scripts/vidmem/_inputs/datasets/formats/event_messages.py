"""Parse a record of an event file with protobuf.

The classes are built from the few fields that lead to an image, so no package of TensorBoard is needed. tensorboardX imports
torch and Comet's client along with its classes, and tensorboard installs gRPC and a web server.
"""

from __future__ import annotations

from functools import cache
from typing import Any

SCHEMA = """
name: "event.proto"
message_type {
    name: "Event"
    field { name: "step" number: 2 type: TYPE_INT64 }
    field { name: "summary" number: 5 type_name: "Summary" }
}
message_type {
    name: "Summary"
    field { name: "value" number: 1 type_name: "Value" label: LABEL_REPEATED }
}
message_type {
    name: "Value"
    field { name: "tag" number: 1 type: TYPE_BYTES }
    field { name: "image" number: 4 type_name: "Image" }
    field { name: "tensor" number: 8 type_name: "Tensor" }
}
message_type {
    name: "Image"
    field { name: "encoded_image_string" number: 4 type: TYPE_BYTES }
}
message_type {
    name: "Tensor"
    field { name: "string_val" number: 8 type: TYPE_BYTES label: LABEL_REPEATED }
}
"""
"""Fields of TensorBoard's event.proto, summary.proto and tensor.proto. The tag is read as bytes, which need not be UTF-8."""


def parse_event(record: bytes) -> Any:
    """The Event of SCHEMA in a record. Raises ValueError if the record is no protocol buffer."""
    from google.protobuf.message import DecodeError

    try:
        return _event_class().FromString(record)
    except DecodeError as error:
        raise ValueError("a record that is no protocol buffer") from error


@cache
def _event_class() -> Any:
    from google.protobuf import descriptor_pb2, message_factory, text_format

    return message_factory.GetMessages([text_format.Parse(SCHEMA, descriptor_pb2.FileDescriptorProto())])["Event"]
